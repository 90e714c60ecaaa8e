package sor

import "testing"

func TestHeadersOfTwoRowsAboveText(t *testing.T) {
	const rows, two = " / Ann,red,oak,blue,elm / Bob,green,ash,grey,fir", "from 2 lines"
	for _, c := range []layoutCase{
		{",door,,gate, / who,hue,wood,tint,post" + rows, "who, hue, wood, tint, post", 2, "left out 1 line above"},
		{"who,door,,gate, / ,hue,wood,tint,post" + rows, "who, hue, wood, tint, post", 2, two},
		{"who,in,in,out,out / nick,hue,wood,hue,wood" + rows, "nick, hue, wood, out hue, out wood", 2, two},
		{"who,door,,gate, / nick,hue,wood,tint,post" + rows, "who, door, c2, gate, c4", 3, "skip=1, header=true"},
		{"Wer,Wo / name,town / Ann,Ulm", "Wer, Wo", 2, "skip=1, header=true"},

		{",a,b,c,d" + rows, "c0, a, b, c, d", 2, ""},
		{"who,a,,c,d" + rows, "who, a, c2, c, d", 2, ""},
		{"who,a,a,c,d" + rows, "who, a, a_2, c, d", 2, ""},
		{"col,kind / id,number / name,text", "col, kind", 2, ""},
	} {
		c.check(t, Options{})
	}
}
