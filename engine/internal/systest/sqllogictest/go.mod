module github.com/eau2db/eau2/engine/internal/systest/sqllogictest

go 1.27.0

replace github.com/eau2db/eau2 => ../../../..

require (
	github.com/dolthub/sqllogictest/go v0.0.0-20260624223518-788480b24166
	github.com/eau2db/eau2 v0.0.0
	github.com/xwb1989/sqlparser v0.0.0-20180606152119-120387863bf2
)

require (
	github.com/RoaringBitmap/roaring/v2 v2.37.0 // indirect
	github.com/apache/arrow-go/v18 v18.9.0 // indirect
	github.com/aperturerobotics/go-brotli-decoder v1.3.0 // indirect
	github.com/bits-and-blooms/bitset v1.30.3 // indirect
	github.com/clipperhouse/uax29/v2 v2.7.1 // indirect
	github.com/goccy/go-json v0.12.0 // indirect
	github.com/google/flatbuffers v26.12.11+incompatible // indirect
	github.com/klauspost/compress v1.21.1 // indirect
	github.com/mattn/go-runewidth v0.0.35 // indirect
	github.com/mschoch/smat v0.2.0 // indirect
	github.com/pierrec/lz4/v4 v4.2.1 // indirect
	github.com/zeebo/xxh3 v1.2.1 // indirect
	golang.org/x/exp v0.0.0-20261211212107-2c960c75c82f // indirect
	golang.org/x/sync v0.25.0 // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
)
