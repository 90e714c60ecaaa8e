package main

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/eau2db/eau2/engine"
)

// waitsCollector returns the metrics of waits.
func waitsCollector(waits func() engine.Waits) prometheus.CollectorFunc {
	labels := []string{"reason"}
	now := prometheus.NewDesc("eau2_statements_waiting", "Statements that wait for others now.", labels, nil)
	total := prometheus.NewDesc("eau2_wait_seconds_total", "Time that statements have waited for others.", labels, nil)
	return func(out chan<- prometheus.Metric) {
		add := func(reason string, waiting int, waited time.Duration) {
			out <- prometheus.MustNewConstMetric(now, prometheus.GaugeValue, float64(waiting), reason)
			out <- prometheus.MustNewConstMetric(total, prometheus.CounterValue, waited.Seconds(), reason)
		}
		w := waits()
		add("memory", w.ForMemory, w.MemoryTime)
		add("lock", w.ForLock, w.LockTime)
		add("thread", w.ForThread, w.ThreadTime)
	}
}
