package sor

import "testing"

func TestDashesAndUnitsBelowTheHeader(t *testing.T) {
	const names, rows = "who,mass / ", " / Ann,61 / Bob,80"
	const dashes, units, kept = "as a row of dashes; header=true", "as a row of units", "skip=2, header=false, names="
	for _, c := range []layoutCase{
		{names + "---,----" + rows, "who, mass", 2, ""},
		{names + "--,--" + rows, "who, mass", 2, dashes},
		{names + "-,-" + rows, "who, mass", 2, dashes},
		{names + "===,====" + rows, "who, mass", 2, dashes},
		{names + "────────" + rows, "who, mass", 2, dashes},
		{names + ",kg" + rows, "who, mass", 2, units},
		{names + "[-],[kg/m2]" + rows, "who, mass", 2, units},
		{names + "-,1000 t" + rows, "who, mass", 2, units},
		{names + ",% / ---,---" + rows, "who, mass", 2, units},
		{names + "---,--- / ,%" + rows, "who, mass", 2, units},
		{"day,heat / yyyy-mm-dd,°C / 2024-01-05,3.5", "day, heat", 1, units},
		{"7,9 / ---,--- / 5,6 / 8,8", "7, 9", 2, "header=false"},

		{names + "text,kg" + rows, "who, mass", 3, kept},
		{"len,mass / m,kg / 1,61 / len,mass / m,kg / 2,80", "len, mass", 4, kept},
		{"len,mass / m,kg / 1,61 / len,mass / 2,80", "len, mass", 3, kept},
		{"len,mass / [m],[kg] / 1,61 / len,mass / [m],[kg] / 2,80", "len, mass", 4, kept},
		{names + ",stone" + rows, "who, mass", 3, kept},
		{names + "(given),(stone)" + rows, "who, mass", 3, kept},

		{names + "Cy,absent" + rows, "who, mass", 3, ""},
		{names + "Cy,-" + rows, "who, mass", 3, ""},
		{names + ",5 kg" + rows, "who, mass", 3, ""},
		{names + ",$5" + rows, "who, mass", 3, ""},
		{names + "-,-" + rows + " / -,- / Cy,5", "who, mass", 5, ""},
		{"mass / - / 5 / 6", "mass", 3, ""},
		{"item,unit / ,kg / rope,m", "item, unit", 2, ""},
	} {
		c.check(t, Options{})
	}
	layoutCase{names + ",kg" + rows, "who, mass", 3, kept}.check(t, Options{Header: WithHeader})
}
