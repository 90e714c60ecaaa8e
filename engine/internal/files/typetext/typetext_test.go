package typetext

import (
	"math"
	"testing"
)

func TestTimes(t *testing.T) {
	const hour = 3_600_000
	ms, ns := Times{Digits: 3}, Times{Digits: 9}
	for _, test := range []struct{ got, want string }{
		{string(ms.Clock(nil, 0)), "00:00:00"},
		{string(ms.Clock(nil, 24*hour-1)), "23:59:59.999"},
		{string(ms.Clock(nil, 24*hour)), "24:00:00"},
		{string(ms.Clock(nil, 25*hour+250)), "01:00:00.25"},
		{string(ms.Clock(nil, -1)), "23:59:59.999"},
		{string(ms.Clock(nil, -30*hour)), "18:00:00"},
		{string(ns.Clock(nil, 1999)), "00:00:00.000001"},
		{string(ns.Clock(nil, 999)), "00:00:00"},
		{string(ms.Timestamp(nil, -1)), "1969-12-31 23:59:59.999"},
		{string(ms.Timestamp(nil, 24*hour)), "1970-01-02 00:00:00"},
		{string(ns.TimestampOn(nil, 1, -1000)), "1970-01-01 23:59:59.999999"},
		{string(ms.Duration(nil, 99*hour)), "99:00:00"},
		{string(ms.Duration(nil, 100*hour)), "100:00:00"},
		{string(ms.Duration(nil, -1500)), "-00:00:01.5"},
		{string(ns.Duration(nil, math.MinInt64)), "-2562047:47:16.854775"},
		{string(ms.Interval(nil, 0, 0, 0)), "00:00:00"},
		{string(ms.Interval(nil, 14, 1, 5400500)), "14 months 1 day 01:30:00.5"},
		{string(ms.Interval(nil, -1, 3, 0)), "-1 month 3 days"},
		{string(ms.Interval(nil, 0, -2, -hour)), "-2 days -01:00:00"},
	} {
		if test.got != test.want {
			t.Errorf("%s, not %s", test.got, test.want)
		}
	}
}
