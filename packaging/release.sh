#!/bin/sh
# Usage: VERSION=v1.2.3 [PLATFORMS="OS/ARCH ..."] release.sh
# Builds eau2sh for each platform into dist/OS-ARCH and packs it with its licences and completion
# scripts: an archive, a .deb for Linux, and the checksums of all of them. The same commit and the
# same Go give the same bytes.
set -eu
export LC_ALL=C # the order of files
version=$VERSION
case $version in
v[0-9]*) ;;
*) # Without a tag, this is a version before the release that the source will become.
	release=$(sed -n 's/^[[:space:]]*Number = "\(.*\)"$/\1/p' internal/release/doc.go)
	version=v${release:?the number of the release is missing}.0-$(git log -1 --date=format:%Y%m%d --format=%cd)-$version
	;;
esac
go=${GO:-go}

# notices prints the licences of Go and of each module in the program, and where its source is.
notices() {
	echo "eau2sh contains Go (https://go.dev/dl/) and the modules below, each under its own licence."
	echo
	cat "$($go env GOROOT)/LICENSE"
	cache=$($go env GOMODCACHE)
	$go list -deps -f '{{with .Module}}{{if not .Main}}{{.Dir}}{{end}}{{end}}' ./cmd/eau2sh | sort -u | while read -r dir; do
		module=${dir#"$cache/"}
		printf '\n======== %s\nSource: https://proxy.golang.org/%s/@v/%s.zip\n' "$module" "${module%@*}" "${module##*@}"
		find "$dir" -type f \( -iname 'licen[cs]e*' -o -iname 'notice*' \) | sort | while read -r file; do
			printf '\n-------- %s\n\n' "${file#"$dir/"}"
			cat "$file"
		done
	done
}

rm -rf dist
for platform in ${PLATFORMS:-linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64}; do
	export GOOS="${platform%/*}" GOARCH="${platform#*/}" CGO_ENABLED=0
	name=eau2-$version-$GOOS-$GOARCH dir=dist/$GOOS-$GOARCH
	echo "building $name"
	mkdir -p "$dir/completions"
	$go build -tags grpcnotrace,arrow_json_stdlib -trimpath -buildvcs=false -ldflags "-s -w -X main.version=$version" -o "$dir/" ./cmd/eau2sh
	notices >"$dir/THIRD_PARTY_NOTICES"
	add=
	for ending in bash zsh fish ps1; do
		bin/eau2sh completion "$(echo $ending | sed s/ps1/powershell/)" >"$dir/completions/eau2sh.$ending"
		add="$add --add-file=$dir/completions/eau2sh.$ending"
	done
	# Git packs without tar, zip or times of this machine.
	git -c tar.umask=022 archive -o "dist/$name.$([ "$GOOS" = windows ] && echo zip || echo tar.gz)" --prefix="$name/completions/" $add \
		--prefix="$name/" --add-file="$(echo "$dir"/eau2sh*)" --add-file="$dir/THIRD_PARTY_NOTICES" HEAD LICENSE
	if [ "$GOOS" = linux ]; then
		(cd "$dir" && VERSION=$version ARCH=$GOARCH SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) GOOS='' GOARCH='' \
			$go run github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0 package --packager deb --config ../../packaging/nfpm.yaml --target ..)
	fi
done
cd dist
$(command -v sha256sum || echo shasum -a 256) eau2* >SHA256SUMS
cat SHA256SUMS
