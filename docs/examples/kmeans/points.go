package main

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/engine"
)

// points are rows in memory. A block has the coordinates of one point after the other, and so has
// a slice of centroids.
type points struct {
	dims   int
	blocks [][]float64
}

func readPoints(ctx context.Context, rows *engine.DataFrame) (points, error) {
	columns, err := rows.Schema(ctx)
	if err != nil {
		return points{}, err
	}
	p := points{dims: len(columns)}
	err = rows.ForEachBatch(ctx, func(b engine.Batch) error {
		block := make([]float64, b.Len()*p.dims)
		for d, column := range columns {
			if slices.Contains(b.Nulls(d), true) {
				return fmt.Errorf("a point has no value in column %s", column.Name)
			}
			for i, x := range b.Floats(d) {
				block[i*p.dims+d] = x
			}
		}
		p.blocks = append(p.blocks, block)
		return nil
	})
	return p, err
}

// sum adds each point to the sums of its nearest centroid.
func (p points) sum(centroids []float64) sums {
	s := newSums(len(centroids)/p.dims, p.dims)
	for _, block := range p.blocks {
		for at := 0; at < len(block); at += p.dims {
			point := block[at : at+p.dims]
			c := nearest(centroids, point)
			s.counts[c]++
			for d, x := range point {
				s.coordinates[c*p.dims+d] += x
			}
		}
	}
	return s
}

func nearest(centroids, point []float64) (best int) {
	least := math.Inf(1)
	for c := range len(centroids) / len(point) {
		centroid, distance := centroids[c*len(point):][:len(point)], 0.0
		for d, x := range point {
			distance += (x - centroid[d]) * (x - centroid[d])
		}
		if distance < least {
			best, least = c, distance
		}
	}
	return best
}

// sums has the number of points of each cluster, and the sums of their coordinates.
type sums struct {
	counts      []int
	coordinates []float64
}

func newSums(k, dims int) sums { return sums{make([]int, k), make([]float64, k*dims)} }

func (s sums) add(o sums) {
	for c, n := range o.counts {
		s.counts[c] += n
	}
	for i, x := range o.coordinates {
		s.coordinates[i] += x
	}
}

// move moves each centroid to the mean of its points. One without points stays.
func (s sums) move(centroids []float64) {
	dims := len(centroids) / len(s.counts)
	for i, sum := range s.coordinates {
		if n := s.counts[i/dims]; n > 0 {
			centroids[i] = sum / float64(n)
		}
	}
}
