package function

import (
	"fmt"
	"os"
	"strings"
)

var filenames = overloads(
	try1(func(path string) (string, error) { return filename(path, false, "both_slash") }),
	try2(func(path string, trim bool) (string, error) { return filename(path, trim, "both_slash") }),
	try2(func(path, separator string) (string, error) { return filename(path, false, separator) }),
	try3(filename))

// filename returns what follows the last separator of a path, and with trim up to its last point.
func filename(path string, trim bool, separator string) (string, error) {
	var slashes string
	switch separator {
	case "both_slash":
		slashes = `/\`
	case "forward_slash":
		slashes = "/"
	case "backslash":
		slashes = `\`
	case "system":
		slashes = string(os.PathSeparator)
	default:
		return "", fmt.Errorf("unknown separator %s: the separators are 'both_slash', 'forward_slash', 'backslash' and 'system'", Quote(separator))
	}
	name := path[strings.LastIndexAny(path, slashes)+1:]
	if point := strings.LastIndexByte(name, '.'); trim && point >= 0 {
		name = name[:point]
	}
	return name, nil
}
