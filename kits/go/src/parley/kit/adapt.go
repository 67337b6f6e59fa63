package kit

// Small parts that most adapters need.

import (
	"errors"
	"fmt"
	"sort"
)

// Map converts each element.
func Map[From, To any](all []From, convert func(From) To) (converted []To) {
	for _, one := range all {
		converted = append(converted, convert(one))
	}
	return converted
}

// BySigner gives a sorted copy, so that a certificate does not depend on the order of arrival.
func BySigner[T any](votes []Signed[T]) []Signed[T] {
	sorted := append([]Signed[T](nil), votes...)
	sort.SliceStable(sorted, func(a, b int) bool { return sorted[a].Signer < sorted[b].Signer })
	return sorted
}

// Certified gives the statement that more than two thirds of the n servers have signed, if there is one.
func Certified[T comparable](votes []Signed[T], n uint64) (statement T, ok bool) {
	seen, counts := map[Signed[T]]bool{}, map[T]uint64{}
	for _, vote := range votes {
		if uint64(vote.Signer) < n && !seen[vote] {
			seen[vote] = true
			if counts[vote.Body]++; 3*counts[vote.Body] > 2*n {
				return vote.Body, true
			}
		}
	}
	return statement, false
}

type integer interface {
	~int | ~int32 | ~int64 | ~uint | ~uint16 | ~uint32 | ~uint64
}

// Servers gives the numbers of n servers, for a library that counts them from `first`.
func Servers[Number integer](n uint64, first Number) (all []Number) {
	for uint64(len(all)) < n {
		all = append(all, first+Number(len(all)))
	}
	return all
}

// Must gives the value, and panics if there is an error.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Require gives an error with that text unless the condition holds, for the callbacks that verify.
func Require(condition bool, otherwise string) error {
	if condition {
		return nil
	}
	return errors.New(otherwise)
}

// Validators maps the address of each of n servers, which is the encoding of its ID, to the same weight.
func Validators[Weight any](n uint64, weight Weight) map[string]Weight {
	all := map[string]Weight{}
	for id := ID(0); uint64(id) < n; id++ {
		all[string(Encode(id))] = weight
	}
	return all
}

// Logger has the usual methods of a library's logger. It prints only when a finding is explained.
// Panicf and Fatalf violate handlers_return.
type Logger struct{}

var isExplaining bool

func (Logger) Infof(format string, values ...any) {
	if isExplaining {
		fmt.Println(fmt.Sprintf(format, values...))
	}
}

func (l Logger) Debugf(format string, values ...any) { l.Infof(format, values...) }
func (l Logger) Warnf(format string, values ...any)  { l.Infof(format, values...) }
func (l Logger) Errorf(format string, values ...any) { l.Infof(format, values...) }
func (Logger) Panicf(format string, values ...any)   { Fail(fmt.Sprintf(format, values...)) }
func (Logger) Fatalf(format string, values ...any)   { Fail(fmt.Sprintf(format, values...)) }
func (l Logger) Info(text string, values ...any)     { l.Infof("%s %v", text, values) }
func (l Logger) Debug(text string, values ...any)    { l.Info(text, values...) }
func (l Logger) Warn(text string, values ...any)     { l.Info(text, values...) }
func (l Logger) Error(text string, values ...any)    { l.Info(text, values...) }
