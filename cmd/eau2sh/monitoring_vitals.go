package main

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/eau2db/eau2/cluster"
)

// vitalsCollector returns the metrics of the disk, the clock and compaction. Those of a scrape come
// from one call of vitals.
func vitalsCollector(vitals func(context.Context) cluster.Vitals) prometheus.CollectorFunc {
	return func(out chan<- prometheus.Metric) {
		describe := func(name, help string) *prometheus.Desc { return prometheus.NewDesc("eau2_"+name, help, nil, nil) }
		gauge := func(name, help string, value float64) {
			out <- prometheus.MustNewConstMetric(describe(name, help), prometheus.GaugeValue, value)
		}
		counter := func(name, help string, value int64) {
			out <- prometheus.MustNewConstMetric(describe(name, help), prometheus.CounterValue, float64(value))
		}
		v := vitals(context.Background())
		gauge("node_sick", "1 if the disk of this node hangs, fails or is full, or its clock is wrong.", oneIf(v.Problems != nil))
		gauge("disk_hangs", "1 if the disk of this node hangs.", oneIf(v.DiskHangs))
		if v.FreeBytes >= 0 {
			gauge("disk_free_bytes", "Free space on the disk of the directory.", float64(v.FreeBytes))
		}
		syncs := describe("disk_sync_seconds", "Time of the syncs of files and directories.")
		out <- prometheus.MustNewConstSummary(syncs, uint64(v.Syncs), v.SyncTime.Seconds(), nil)
		gauge("clock_offset_seconds", "How far the clock of this node is ahead of the voters' median.", v.ClockOffset.Seconds())
		counter("compactions_total", "Compactions that have merged segments or rewritten chunks.", v.Compactions)
		counter("compactions_failed_total", "Compactions that ended with an error.", v.FailedCompactions)
	}
}
