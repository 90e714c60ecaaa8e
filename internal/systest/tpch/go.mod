module github.com/eau2db/eau2/internal/systest/tpch

go 1.26.0

require github.com/pingcap/go-tpc v1.0.7
