package format

import "testing"

func TestFormulasAreFoundBehindWhatIsInvisible(t *testing.T) {
	for _, s := range []string{"=2+2", " =2+2", "   @a", " \t+a", "\ta", "\v-a", "\x00=1", "\u00a0=1", "\u3000=1", "\u200b=1", "\ufeff =1", "＝1", " -1+1"} {
		if !isFormula(s) {
			t.Errorf("%q is taken for text", s)
		}
	}
	for _, s := range []string{"", " ", " a", "a=1", "-1.5", " -1.5", " +1e3", "é", "\xff=1"} {
		if isFormula(s) {
			t.Errorf("%q is taken for a formula", s)
		}
	}
}
