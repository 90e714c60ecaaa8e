//go:build !linux

package main

import "errors"

func dropFromPageCache(string) error { return errors.ErrUnsupported }
