package syntax

import (
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
)

// csvOutOption sets an option with which COPY writes csv and tsv.
func (p *parser) csvOutOption(st *copyTarget, o option) (known bool, err error) {
	to := &st.Options
	switch o.name {
	case "header":
		with, err := p.flag(o, copyOptionsHint)
		to.NoHeader = !with
		return true, err
	case "delimiter", "delim", "sep", "separator":
		text := strings.ReplaceAll(o.value, `\t`, "\t")
		if len(text) > 1 && p.isString(o.of) && !strings.ContainsAny(text, "\n\r") {
			st.layout().Delimiter = text
		} else {
			to.Delimiter, err = p.delimiter(o, copyOptionsHint)
		}
	case "null", "nullstr":
		if p.hasList(o) {
			return true, p.Errorf(o.of, "", "option %s takes no list", o.name)
		}
		to.Null = o.value
	case "escape_formulas":
		to.EscapeFormulas, err = p.flag(o, copyOptionsHint)
	case "quote", "escape":
		err = p.quoteOption(st, o)
	case "force_quote":
		err = p.forceQuoteOption(st.layout(), o)
	case "new_line":
		o.value = strings.NewReplacer(`\r`, "\r", `\n`, "\n").Replace(o.value)
		st.layout().NewLine, err = p.optionText(o)
	case "prefix":
		st.layout().Prefix, err = p.optionText(o)
	case "suffix":
		st.layout().Suffix, err = p.optionText(o)
	default:
		return false, nil
	}
	return true, err
}

// layout returns the Layout of the options, which it makes if there is none.
func (st *copyTarget) layout() *format.Layout {
	if st.Options.Layout == nil {
		st.Options.Layout = format.NewLayout()
	}
	return st.Options.Layout
}

// quoteOption sets QUOTE or ESCAPE. Quotes are doubled unless ESCAPE is given.
func (p *parser) quoteOption(st *copyTarget, o option) error {
	if len(o.value) > 1 || strings.ContainsAny(o.value, "\r\n") {
		return p.bad(o, "one character, or '' for none", "")
	}
	if o.name == "quote" {
		st.layout().Quote = o.value
	}
	if _, hasEscape := st.given["escape"]; o.name == "escape" || !hasEscape {
		st.layout().Escape = o.value
	}
	return nil
}

func (p *parser) forceQuoteOption(to *format.Layout, o option) error {
	inParens := p.kind(p.i) == openToken && p.isOp(p.i+1, "*") && p.kind(p.i+2) == closeToken
	if o.of == o.at && (inParens || p.isOp(p.i, "*")) {
		o.value, p.i = "*", p.skip(p.i)
	}
	to.QuotesAll = o.value == "*"
	if to.QuotesAll {
		return nil
	}
	columns, err := p.optionColumns(o)
	for _, c := range columns {
		to.Quoted = append(to.Quoted, c.Name)
	}
	return err
}

// parquetOutOption sets an option with which COPY writes Parquet.
func (p *parser) parquetOutOption(st *copyTarget, o option) (known bool, err error) {
	to, n := &st.Options.Parquet, int64(0)
	switch o.name {
	case "row_group_size", "chunk_size":
		n, err = p.count(o, 1)
		to.GroupRows = int(min(n, math.MaxInt32))
	case "row_group_size_bytes":
		n, err = p.byteCount(o)
		to.GroupBytes = int(min(n, math.MaxInt32))
	case "compression_level":
		if to.Level, err = strconv.Atoi(o.value); err != nil || to.Level > 22 {
			err = p.bad(o, "a number up to 22", "")
		}
	case "kv_metadata":
		err = p.eachEntry(o.of, "KV_METADATA {key: 'value', …}", func(key string, value int) error {
			if p.kind(value) == braceToken || strings.HasPrefix(key, parquet.OwnKeys) {
				return p.Errorf(value, "", "KV_METADATA takes no structs, and no keys like %s*", parquet.OwnKeys)
			}
			to.Metadata = append(to.Metadata, [2]string{key, p.value(value)})
			return nil
		})
	case "field_ids":
		to.FieldIDs = &parquet.FieldIDs{Auto: strings.EqualFold(o.value, "auto")}
		if !to.FieldIDs.Auto {
			err = p.fieldIDs(to.FieldIDs, o.of, map[int64]bool{})
		}
	default:
		return false, nil
	}
	return true, err
}

// fieldIDs reads the struct of FIELD_IDS that opens at a token. used has the ids before it.
func (p *parser) fieldIDs(to *parquet.FieldIDs, open int, used map[int64]bool) error {
	return p.eachEntry(open, "FIELD_IDS 'auto', or {column: 1, …}", func(key string, value int) error {
		field := to
		if key != "__duckdb_field_id" {
			field = to.Add(key)
		}
		if p.kind(value) == braceToken {
			return p.fieldIDs(field, value, used)
		}
		id, err := strconv.ParseInt(p.value(value), 10, 32)
		if err != nil || used[id] {
			return p.Errorf(value, "", "the id of a field is a number of 32 bits that no other field has")
		}
		field.ID, field.HasID, used[id] = int(id), true, true
		return nil
	})
}

// eachEntry calls f with each key of the struct that opens at a token, and the first token of its
// value, which is a literal or a struct.
func (p *parser) eachEntry(open int, usage string, f func(key string, value int) error) error {
	if p.kind(open) != braceToken {
		return p.Errorf(open, usage, "expected a struct")
	}
	for i, end := open+1, p.mate(open); i < end; i++ {
		key, value := i, i+2
		if value >= end {
			return p.Errorf(key, usage, "expected a key and its value")
		}
		isLiteral := p.isString(value) || p.kind(value) == numberToken || p.is(value, "true", "false")
		if p.kind(key+1) != colonToken || !isLiteral && p.kind(value) != braceToken {
			return p.Errorf(key, usage, "expected a key, a colon and a literal")
		}
		i = p.skip(value)
		if i < end && p.kind(i) != commaToken {
			return p.Errorf(i, usage, "expected , or }")
		}
		if err := f(p.value(key), value); err != nil {
			return err
		}
	}
	return nil
}
