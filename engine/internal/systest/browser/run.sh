#!/bin/sh
# Usage: run.sh EAU2SH [FLAG OF node --test ...]
# Lints and type-checks the page of eau2sh --web, and tests it in headless Chromium, which is on the PATH or in $CHROMIUM.
# npm installs into a copy: Go's tools would otherwise walk through node_modules, which has Go files.
set -eu
EAU2SH=$(realpath "$1") && shift
CHROMIUM=${CHROMIUM:-$(command -v chromium || command -v chromium-browser || command -v google-chrome)} || {
	echo "Chromium is not installed" >&2 && exit 1
}
export EAU2SH CHROMIUM
unset EAU2_DIALECT
here=$(dirname "$0")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R "$here"/*.js "$here"/*.json "$here/../../../../cmd/eau2sh/internal/webui/static" "$work"
cd "$work"
npm ci --loglevel error --no-audit --no-fund --ignore-scripts
npx eslint --max-warnings 0 .
npx tsc
node --test --test-reporter spec "$@" page.test.js
