package withheld

import "testing"

func TestEachNoteIsPrintedOnce(t *testing.T) {
	environment, printed.names = []string{"A=1", "B=2"}, nil
	var got string
	write := func(line string) { got += line }
	Once("A", write)
	for range 2 {
		write(WithoutRepeats(note("A") + "a line of the test\n" + note("B")))
	}
	Once("B", write)
	if want := note("A") + "a line of the test\n" + note("B") + "a line of the test\n"; got != want {
		t.Errorf("the output is\n%swant\n%s", got, want)
	}
}
