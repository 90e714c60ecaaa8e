//go:build race

package nodetest

func init() { raceDetector = true }
