package source

import "testing"

func TestEventsCloseTheWaysThatFailed(t *testing.T) {
	for _, c := range []struct {
		name   string
		events []event
		want   state
		reopen bool // after the last event
	}{
		{"other nodes lack the file", []event{notShareable}, unread &^ asShared, false},
		{"a cached projection lacks columns", []event{columnsMissing}, unread &^ asProjection, true},
		{"a survey lacks columns", []event{surveyInsufficient}, unread &^ asProjection &^ asShared, true},
		{"a table is needed", []event{sampleUsedUp}, whole, true},
		{"a LIMIT finds too few rows", []event{limitNotReached}, unread &^ asStream, false},
		{"other shapes", []event{otherShapes}, unread &^ withSampleShapes, false},
		{"other times", []event{otherTimes}, unread &^ withTimesAsNumbers, false},
		{"other types", []event{otherTypesEarly}, unread &^ withFirstSample, true},
		{"other types twice", []event{otherTypesEarly, otherTypesEarly}, whole, true},
		{"other times, then types", []event{otherTimes, otherTypesEarly}, unread &^ withTimesAsNumbers &^ withFirstSample, true},
		{"a failed stream", []event{streamFailed}, whole, true},
		{"a loaded projection lacks columns", []event{sampleUsedUp, columnsMissing}, whole, true},
	} {
		got, reopen := unread, false
		for _, e := range c.events {
			got, reopen = got.after(e)
		}
		if got != c.want || reopen != c.reopen {
			t.Errorf("%s: state %06b, reopen %t; want %06b, %t", c.name, got, reopen, c.want, c.reopen)
		}
	}
}

func TestNoEventOpensAWay(t *testing.T) {
	for s := range unread + 1 {
		for e := range streamFailed + 1 {
			if next, _ := s.after(e); next&^s != 0 {
				t.Errorf("event %d turns %06b into %06b", e, s, next)
			}
		}
	}
}

func TestEachFailureOfAStreamClosesAWay(t *testing.T) {
	for s := whole + 1; s <= unread; s++ {
		for e := limitNotReached; e <= streamFailed; e++ {
			if next, _ := s.after(e); next == s {
				t.Errorf("event %d leaves %07b as it is", e, s)
			}
		}
	}
}
