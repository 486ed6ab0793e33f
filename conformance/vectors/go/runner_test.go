package paxosvectors

// Tests the runner itself against the fixtures that traces/vectors/README.md describes.

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

type scriptEntry struct {
	Input      map[string]any
	Occurrence int
	Outputs    []Message
}

type failure struct {
	ID, Rule string
	Step     int
}

type summary struct {
	Completed, Ended, Skipped int
	Failures                  []failure
}

func fixturePath(name string) string {
	folder := os.Getenv("PAXOS_VECTOR_FIXTURES")
	if folder == "" {
		folder = "../../../traces/vectors/fixtures"
	}
	return filepath.Join(folder, name)
}

func readFixture[T any](name string) T {
	var value T
	err := json.Unmarshal(must(os.ReadFile(fixturePath(name))), &value)
	return must(value, err)
}

func scripted(script []scriptEntry) func(Init) Adapter {
	return func(Init) Adapter {
		counts := map[string]int{}
		return func(data []byte) ([]Message, error) {
			counts[string(data)]++
			for _, entry := range script {
				isDue := entry.Occurrence == 0 || entry.Occurrence == counts[string(data)]
				if isDue && string(encode(entry.Input)) == string(data) {
					return entry.Outputs, nil
				}
			}
			return nil, nil
		}
	}
}

func summarize(results []Result) summary {
	counts, failures := map[string]int{}, []failure{}
	for _, result := range results {
		counts[result.Status]++
		if result.Status == "failed" {
			failures = append(failures, failure{result.ID, result.Rule, result.Step})
		}
	}
	return summary{counts["completed"], counts["ended"], counts["skipped"], failures}
}

func TestRunnerReportsTheExpectedResults(t *testing.T) {
	expected := readFixture[struct {
		Runs, OptionalRuns, ModelRuns []struct {
			Name, File               string
			Abilities, Skips, Report []string
			Script                   []scriptEntry
			Expected                 summary
		}
	}]("expected.json")
	if len(expected.Runs) == 0 || len(expected.OptionalRuns) == 0 || len(expected.ModelRuns) == 0 {
		t.Fatal("expected.json has no runs")
	}
	for _, run := range append(append(expected.Runs, expected.OptionalRuns...), expected.ModelRuns...) {
		t.Run(run.Name, func(t *testing.T) {
			file := must(Load(fixturePath(run.File)))
			results := must(Run(file, scripted(run.Script), run.Abilities))
			if got := summarize(results); !reflect.DeepEqual(got, run.Expected) {
				t.Fatalf("got %+v, want %+v", got, run.Expected)
			}
			skips := must(DescribeSkips([]*File{file}, run.Abilities))
			if run.Skips != nil && !slices.Equal(skips, run.Skips) {
				t.Errorf("got the skips %q, want %q", skips, run.Skips)
			}
			first := slices.IndexFunc(results, func(result Result) bool { return result.Status == "failed" })
			if want := strings.Join(run.Report, "\n"); want != "" && results[first].Text != want {
				t.Errorf("got the report\n%s\nwant\n%s", results[first].Text, want)
			}
		})
	}
}

func TestRunnerRefusesAMisspelledAbility(t *testing.T) {
	_, err := DescribeSkips([]*File{must(Load(fixturePath("optional.json")))}, []string{"restrat"})
	if err == nil || !strings.Contains(err.Error(), `"restrat". Use: matched-replies, restart, retry`) {
		t.Errorf("got the error %v", err)
	}
}

func TestRunnerRefusesInvalidAndMissingFiles(t *testing.T) {
	paths := must(filepath.Glob(fixturePath("invalid/*.json")))
	if len(paths) == 0 {
		t.Fatal("no invalid fixtures")
	}
	for _, path := range append(paths, fixturePath("absent.json")) {
		if _, err := Load(path); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: got the error %v", path, err)
		}
	}
}

func TestRunnerRefusesAnOutcomeThatNamesAnUndefinedOutput(t *testing.T) {
	_, err := Load(fixturePath("model-undefined-output.json"))
	if err == nil || !strings.Contains(err.Error(), `undefined output "ping-b"`) {
		t.Errorf("got the error %v", err)
	}
}

func TestRunnerTreatsWholeFloatsAsIntegersInOutcomes(t *testing.T) {
	c := testCase{File: &File{}}
	keyOf := func(number string) []string { return c.keyOfAll([]Message{{"message": json.Number(number)}}) }
	if !slices.Equal(keyOf("1"), keyOf("1.0")) || slices.Equal(keyOf("1"), keyOf("1.5")) {
		t.Errorf("got the keys %q, %q and %q", keyOf("1"), keyOf("1.0"), keyOf("1.5"))
	}
}

func TestRunnerNamesAMissingField(t *testing.T) {
	path := filepath.Join(t.TempDir(), "broken.json")
	for field := range readFixture[map[string]any]("small.json") {
		file := readFixture[map[string]any]("small.json")
		delete(file, field)
		if err := os.WriteFile(path, encode(file), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(path); err == nil || !strings.Contains(errors.Unwrap(err).Error(), field) {
			t.Errorf("without %s: got the error %v", field, err)
		}
	}
}

type unreadable func()

func (read unreadable) MarshalJSON() ([]byte, error) {
	read()
	return []byte("3"), nil
}

func TestRunnerAbortsTheFileWithItsSteps(t *testing.T) {
	for place, steps := range map[string]string{
		"start":   "a2:V$1x@1\n  starting the node",
		"deliver": "\n  3. a1:P$1\n  step 3",
		"error":   "\n  3. a1:P$1\n  step 3",
		"restart": "\n  4. a2:P$1 -> no answer\n  5. X\n  step 5",
		"getter":  "\n  1. Rx\n  step 1",
		"close":   "\n  5. ?$1v\n  closing the node",
	} {
		hasPanicked := false
		reach := func(here string) {
			if hasPanicked {
				panic("a later panic")
			}
			if hasPanicked = here == place; hasPanicked {
				panic("disk full")
			}
		}
		start := func(config Init) Adapter {
			config.OnCloseNode(func() { reach("close") })
			reach("start")
			return func(data []byte) ([]Message, error) {
				command := decode[struct{ Command string }](data).Command
				reach(command)
				if command == "propose" {
					return []Message{{"kind": "prepare", "ballot": unreadable(func() { reach("getter") })}}, nil
				}
				if place == "error" {
					return nil, errors.New("disk full")
				}
				return nil, nil
			}
		}
		results, err := Run(must(Load(fixturePath("small.json"))), start, []string{"restart"})
		if err == nil || !strings.Contains(err.Error(), steps+" aborted the file: disk full") {
			t.Errorf("%s: got the error %v", place, err)
		}
		if place == "restart" && len(firstOfEachRule(results)) != 1 {
			t.Errorf("the earlier failure is lost: %v", results)
		}
	}
}

func TestRunnerClosesEachNodeBeforeTheNextOneStarts(t *testing.T) {
	file := must(Load(fixturePath("optional.json")))
	runs := readFixture[struct {
		OptionalRuns []struct{ Script []scriptEntry }
	}]("expected.json").OptionalRuns
	events := ""
	for _, adapterError := range []error{nil, errors.New("disk full")} {
		for _, run := range runs {
			start := func(config Init) Adapter {
				events += "start "
				config.OnCloseNode(func() { events += "close " })
				handle := scripted(run.Script)(config)
				return func(data []byte) ([]Message, error) {
					events += decode[struct{ Command string }](data).Command + " "
					return must(handle(data)), adapterError
				}
			}
			if _, err := Run(file, start, []string{"restart"}); (err == nil) != (adapterError == nil) {
				t.Fatalf("got the error %v", err)
			}
		}
	}
	want := regexp.MustCompile(`^((re)?start (propose |timeout |deliver )*close )+$`)
	if !want.MatchString(events) || !strings.Contains(events, "restart") {
		t.Errorf("got the events %s", events)
	}
}

func TestShowsTheFirstFailureOfEachRule(t *testing.T) {
	results := []Result{{Status: "completed"}}
	for step, rule := range "aaabacd" {
		results = append(results, Result{Status: "failed", Rule: string(rule), Step: step})
	}
	var steps []int
	for _, failure := range firstOfEachRule(results) {
		steps = append(steps, failure.Step)
	}
	if !slices.Equal(steps, []int{0, 3, 5, 6}) {
		t.Errorf("shows the failures %v", steps)
	}
}
