package engine

import (
	"os"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// masking collects the places where a world may have secrets. They are masked after it has ended, in what is told
// about it, so no hash depends on the masks.
type masking struct {
	w *World

	settings []string // see control.World.AddSettings
	printed  [][]any  // see notePrinted
}

func (m *masking) addSettings(settings ...string) {
	kernel.Unmarked(0, func() {
		m.w.mu.Lock()
		defer m.w.mu.Unlock()
		m.settings = append(m.settings, settings...)
	})
}

// secrets returns the secret values among the variables, the arguments and the log of a world that has ended.
func (m *masking) secrets() *secrets.Set {
	public := []string{m.w.Name(), source.TestPackage()}
	for _, n := range m.w.nodes.All() {
		public = append(public, n.Name)
		if c := container.Of(n); c != nil {
			public = append(public, c.Aliases...)
		}
	}
	settings := slices.Concat(m.allSettings(), os.Environ())
	slices.Sort(settings)
	known, log := secrets.NewSet(slices.Compact(settings), public), strings.Join(m.w.lines, "\n")
	return known.With(secrets.Generated(log, known.Find(log)))
}

// allSettings returns the variables and the command lines of a world that has ended; see control.World.AddSettings.
func (m *masking) allSettings() []string {
	settings := slices.Clone(m.settings)
	for _, n := range m.w.nodes.All() {
		settings = append(settings, control.CommandLine(n.Args()))
		if p := n.Process(); p.System != nil { // it may have set variables itself, from a .env file
			settings = append(settings, p.System.Environ()...)
		}
		if n.Machine != nil {
			settings = append(settings, n.Machine.Variables...)
		}
		if c := container.Of(n); c != nil {
			settings = append(settings, c.Env...)
			for _, s := range c.Steps {
				settings = append(append(settings, s.Env...), control.CommandLine(s.Args))
			}
		}
	}
	return settings
}

// maskSecrets masks the failure of a world. Its property stays, since that identifies it in files and buckets.
func (o *outcome) maskSecrets() {
	if o.failure == nil && !o.world.skipped {
		return
	}
	o.secrets = o.world.masking.allSecrets()
	if f := o.failure; f != nil {
		f.Key = f.key() // the world has not seen the masks
		o.secrets = o.secrets.With(f.secretCells(o.secrets))
		f.Message, f.Site.Assertion = o.secrets.Mask(f.Message), o.secrets.Mask(f.Site.Assertion)
	}
}

// secretCells returns the generated secrets in the rows that a failure is about. Its message quotes them in sentences.
func (f *failure) secretCells(known *secrets.Set) (values []string) {
	for _, row := range f.problem.Rows {
		for _, cell := range slices.Concat(row.Got, row.Want) {
			values = append(values, secrets.Generated(cell.Value, known.FindInField(cell.Name, cell.Value))...)
		}
	}
	return values
}

// maskedLog returns the lines that a failed world has logged.
func (o *outcome) maskedLog() []string {
	lines, texts := slices.Clone(o.world.lines), make([]string, len(o.world.lines))
	for i, line := range lines {
		prefix, text, _ := strings.Cut(line, ": ") // the time and the node
		lines[i], texts[i] = prefix, text
	}
	o.secrets.MaskLines(texts)
	for i, text := range texts {
		lines[i] += ": " + text
	}
	return lines
}
