package govalue

import (
	"database/sql"
	"database/sql/driver"
	"encoding"
	"fmt"
	"reflect"
)

// recoverMethod turns a panic in a method of v into an error. Defer it.
func recoverMethod(err *error, v reflect.Value, method string) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("panic in the method %s of %s: %v", method, v.Type(), p)
	}
}

// receiver returns v with all its methods.
func receiver(v reflect.Value) any {
	if v.Kind() == reflect.Pointer {
		return v.Interface()
	}
	return addressable(v).Addr().Interface()
}

func callValue(v reflect.Value) (x any, err error) {
	defer recoverMethod(&err, v, "Value")
	x, err = receiver(v).(driver.Valuer).Value()
	if _, again := x.(driver.Valuer); again && err == nil {
		return nil, fmt.Errorf("the value of a %s is a %T", v.Type(), x)
	}
	return x, err
}

func callScan(v reflect.Value, x any) (err error) {
	defer recoverMethod(&err, v, "Scan")
	return receiver(v).(sql.Scanner).Scan(x)
}

func callMarshalText(v reflect.Value) (_ string, err error) {
	defer recoverMethod(&err, v, "MarshalText")
	text, err := receiver(v).(encoding.TextMarshaler).MarshalText()
	return string(text), err
}

func callUnmarshalText(v reflect.Value, text string) (err error) {
	defer recoverMethod(&err, v, "UnmarshalText")
	return receiver(v).(encoding.TextUnmarshaler).UnmarshalText([]byte(text))
}
