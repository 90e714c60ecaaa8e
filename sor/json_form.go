package sor

import (
	"bytes"
	"errors"

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// checkJSONForm returns an error if a JSON that begins with text is not laid out as the option
// format says.
func checkJSONForm(text []byte, inArray readoptions.Choice) error {
	text = trimStart(text)
	switch isArray := bytes.HasPrefix(text, []byte("[")); {
	case inArray == readoptions.Yes && !isArray && len(text) > 0:
		return errors.New("it is no JSON array; format = 'auto' reads objects in any layout")
	case inArray == readoptions.No && isArray:
		return errors.New("it is a JSON array; format = 'array' makes a row of each element")
	}
	return nil
}
