package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
)

const (
	textFile   = "text.txt"
	topWords   = 100
	vocabulary = 500_000
	lineWords  = 12
)

var wordCount = application{
	name: "wordcount", generate: generateText, plain: countWords,
	args: []string{"-top", strconv.Itoa(topWords), textFile},
}

// generateText writes 3 × rows words. As in a language, the frequent ones are short.
func generateText(ctx context.Context, dir string, rows int) error {
	random := rand.New(rand.NewPCG(1, 2))
	words := make([][]byte, vocabulary)
	for rank := range words {
		for range len(strconv.Itoa(rank)) + random.IntN(7) {
			words[rank] = append(words[rank], byte('a'+random.IntN(26)))
		}
	}
	zipf := rand.NewZipf(random, 1.1, 3, vocabulary-1)
	return writeLines(ctx, filepath.Join(dir, textFile), 3*rows/lineWords, func(line []byte) []byte {
		for range lineWords {
			line = append(append(line, words[zipf.Uint64()]...), ' ')
		}
		return line[:len(line)-1]
	})
}

var blank = [256]bool{' ': true, '\t': true, '\v': true, '\f': true, '\r': true}

// countWords is the plain word count. Only a new word allocates.
func countWords(out io.Writer) error {
	type word struct {
		text  string
		count int
	}
	var words []word
	index := map[string]int{}
	err := eachLine(textFile, func(line []byte) error {
		for end := 0; end < len(line); end++ {
			start := end
			for end < len(line) && !blank[line[end]] {
				end++
			}
			if i, ok := index[string(line[start:end])]; ok {
				words[i].count++
			} else if end > start {
				text := string(line[start:end])
				index[text] = len(words)
				words = append(words, word{text, 1})
			}
		}
		return nil
	})
	slices.SortFunc(words, func(a, b word) int {
		if a.count != b.count {
			return b.count - a.count
		}
		return cmp.Compare(a.text, b.text)
	})
	for _, w := range words[:min(topWords, len(words))] {
		fmt.Fprintf(out, "%d\t%s\n", w.count, w.text)
	}
	return err
}
