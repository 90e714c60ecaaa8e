package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
)

const (
	pointsFile = "points.sor"
	clusters   = 16
	rounds     = 20
)

var kMeans = application{
	name: "kmeans", generate: generatePoints, plain: clusterPoints,
	args: []string{"-k", strconv.Itoa(clusters), "-rounds", strconv.Itoa(rounds), pointsFile},
}

// generatePoints writes rows / 2 points, in normal distributions that overlap.
func generatePoints(ctx context.Context, dir string, rows int) error {
	random := rand.New(rand.NewPCG(1, 2))
	var centers [clusters][4]float64
	for i := range centers {
		for d := range centers[i] {
			centers[i][d] = 100 * random.Float64()
		}
	}
	return writeLines(ctx, filepath.Join(dir, pointsFile), rows/2, func(row []byte) []byte {
		for _, x := range centers[random.IntN(clusters)] {
			row = append(strconv.AppendFloat(append(row, '<'), x+10*random.NormFloat64(), 'f', 4, 64), '>')
		}
		return row
	})
}

// readPoints returns the coordinates of one point after the other.
func readPoints() (points []float64, dims int, err error) {
	err = eachLine(pointsFile, func(row []byte) error {
		for dims = 0; len(row) > 0; dims++ {
			end := bytes.IndexByte(row, '>')
			if end < 1 {
				return fmt.Errorf("%q is no field", row)
			}
			x, err := strconv.ParseFloat(string(row[1:end]), 64)
			if err != nil {
				return err
			}
			points, row = append(points, x), row[end+1:]
		}
		return nil
	})
	return points, dims, err
}

// clusterPoints is the plain k-means. Like the example, it takes any number of dimensions.
func clusterPoints(out io.Writer) error {
	points, dims, err := readPoints()
	if err != nil {
		return err
	}
	centroids := slices.Clone(points[:clusters*dims])
	sums, counts := make([]float64, len(centroids)), make([]int, clusters)
	for range rounds {
		clear(sums)
		clear(counts)
		for at := 0; at < len(points); at += dims {
			point := points[at : at+dims]
			c := nearest(centroids, point)
			counts[c]++
			for d, x := range point {
				sums[c*dims+d] += x
			}
		}
		for i, sum := range sums {
			if n := counts[i/dims]; n > 0 {
				centroids[i] = sum / float64(n)
			}
		}
	}
	for c, n := range counts {
		fmt.Fprintf(out, "%d\t%.6g\n", n, centroids[c*dims:][:dims])
	}
	return nil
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
