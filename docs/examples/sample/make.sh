#!/bin/sh
# make.sh FILE writes a list of files on this machine as SoR. Each row has the path, the size in bytes,
# the day of the last change, and the kind of a file. The list covers /usr, the Go tree and Go's module
# cache, which makes a few hundred thousand rows. With SAMPLE_FOLDER, it covers only that folder.
set -eu
out=${1:?usage: make.sh FILE}

# The folders, each once. A folder inside another one is listed with that.
roots=
for dir in /usr "$(go env GOROOT)" "$(go env GOMODCACHE)"; do
	[ -d "$dir" ] || continue
	case "$dir/" in
	/usr/?*) [ -d /usr ] && continue ;;
	esac
	roots="$roots
$dir"
done

# list prints the size, day and path of every file, separated by tabs. A SoR string ends at a quote
# before a '>' and cannot contain a line break, so paths with either are left out.
list() {
	if find . -prune -printf '' 2>/dev/null; then # GNU find
		find "$@" -type f ! -path '*"*' ! -path '*
*' -printf '%s\t%TY-%Tm-%Td\t%p\n'
	else # BSD and macOS
		find "$@" -type f ! -path '*"*' ! -path '*
*' -exec stat -f '%z%t%Sm%t%N' -t '%Y-%m-%d' {} +
	fi 2>/dev/null || true # folders that may not be read are left out
}

# kind is the ending of the name in lower case, or "none". The kind of libc.so.6 is so.
kind='BEGIN { FS = "\t" }
{
	path = substr($0, length($1) + length($2) + 3)
	name = path; sub(/.*\//, "", name)
	kind = "none"
	if (name ~ /\.so\.[0-9.]+$/) kind = "so"
	else if (match(name, /.\.[A-Za-z0-9_+]+$/) && RLENGTH < 15) kind = tolower(substr(name, RSTART + 2))
	printf "<\"%s\"><%s><\"%s\"><\"%s\">\n", path, $1, $2, kind
}'

export LC_ALL=C # names are bytes
mkdir -p "$(dirname "$out")"
trap 'rm -f "$out.tmp"' EXIT
IFS='
'
list ${SAMPLE_FOLDER:-$roots} | awk "$kind" >"$out.tmp"
mv "$out.tmp" "$out"
