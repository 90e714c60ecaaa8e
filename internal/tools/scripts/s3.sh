#!/bin/sh
# Tests against SeaweedFS on loopback. Without weed on the PATH, micromamba installs it in SEAWEED.
: "${SEAWEED:=$(pwd)/bin/seaweedfs}"
PATH=$PATH:$SEAWEED/bin
if ! command -v weed >/dev/null && command -v micromamba >/dev/null; then
	echo "Installing SeaweedFS in $SEAWEED."
	micromamba create -y -q -p "$SEAWEED" -c conda-forge seaweedfs
fi
if command -v weed >/dev/null; then
	exec $GO test -v -vet off -count 1 -run '^TestS3$' ./engine/web
fi
echo "== SKIPPED: the tests against a real S3 server need weed of SeaweedFS, or micromamba to install it"
