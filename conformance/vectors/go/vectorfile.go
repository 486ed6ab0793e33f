package paxosvectors

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
)

// File is a vector file. Every field is required, except those of pointer type.
type File struct {
	ID     string `json:"id"`
	Init   Init
	Inputs map[string]struct {
		Input map[string]any
		Facts []string
	}
	Outputs map[string]struct {
		Message map[string]any
		Facts   []string
		Needs   []struct {
			Rule  string
			AnyOf [][]string
		}
		NotAfter []struct {
			Rule  string
			Names []string
		}
	}
	Waits map[string]struct {
		Until, Retry []string
		Times        int
	}
	Groups []struct {
		ID              string `json:"id"`
		About           string
		Requires, Cases []string
		Progress        bool
	}
	Rules, Unlisted map[string]string
	Ignored         []string
	Limits          map[string]float64
	OwnBallots      *struct {
		MultipleOf, Count int64
		Rule              string
	}
}

// Init describes the instance that each case starts with.
type Init struct {
	Role, Profile, Node string
	Nodes               []string
	Leaders             *[]string
	Noop                *string
}

// Load reads a vector file, and refuses one that is malformed or has another version.
func Load(path string) (*File, error) {
	var file File
	data, err := os.ReadFile(path)
	if err == nil {
		err = file.parse(data)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot use the vector file %s: %w", path, err)
	}
	return &file, nil
}

func (f *File) parse(data []byte) error {
	var raw map[string]any
	if err := json.Unmarshal(data, &raw); err != nil {
		return err
	}
	if raw["format"] != "paxos-vectors" {
		return errors.New("the format is not paxos-vectors")
	}
	if raw["version"] != 1.0 {
		return fmt.Errorf("the version is %#v, but this runner reads version 1", raw["version"])
	}
	if err := json.Unmarshal(data, f); err != nil {
		return err
	}
	if err := checkFields(raw, reflect.TypeOf(*f), "file"); err != nil {
		return err
	}
	if own := f.OwnBallots; own == nil && f.Init.Role == "leader" || own != nil && own.MultipleOf < 1 {
		return errors.New("file.ownBallots is missing or invalid")
	}
	return f.checkReferences()
}

// checkFields finds missing fields, for which encoding/json would silently use the zero value.
func checkFields(value any, t reflect.Type, path string) (err error) {
	object, _ := value.(map[string]any)
	list, _ := value.([]any)
	switch kind := t.Kind(); {
	case value == nil && kind != reflect.Pointer:
		return fmt.Errorf("%s is missing", path)
	case value != nil && kind == reflect.Pointer:
		return checkFields(value, t.Elem(), path)
	case kind == reflect.Struct:
		for _, field := range reflect.VisibleFields(t) {
			name, isTagged := field.Tag.Lookup("json")
			if !isTagged {
				name = strings.ToLower(field.Name[:1]) + field.Name[1:]
			}
			err = errors.Join(err, checkFields(object[name], field.Type, path+"."+name))
		}
	case kind == reflect.Map:
		for key, item := range object {
			err = errors.Join(err, checkFields(item, t.Elem(), path+"."+key))
		}
	case kind == reflect.Slice:
		for _, item := range list {
			err = errors.Join(err, checkFields(item, t.Elem(), path+"[]"))
		}
	}
	return err
}

func (f *File) checkReferences() error {
	rules, inputs := []string{"message-format", "progress"}, []string{}
	if f.OwnBallots != nil {
		rules = append(rules, f.OwnBallots.Rule)
	}
	for _, rule := range f.Unlisted {
		rules = append(rules, rule)
	}
	for _, output := range f.Outputs {
		for _, need := range output.Needs {
			rules = append(rules, need.Rule)
		}
		for _, conflict := range output.NotAfter {
			rules = append(rules, conflict.Rule)
		}
	}
	for _, wait := range f.Waits {
		inputs = append(inputs, wait.Retry...)
	}
	for _, group := range f.Groups {
		for _, steps := range group.Cases {
			for _, step := range strings.Split(steps, " ") {
				if _, isWait := f.Waits[step]; !isWait {
					inputs = append(inputs, step)
				}
			}
		}
	}
	return errors.Join(checkDefined("rule", rules, f.Rules), checkDefined("step", inputs, f.Inputs))
}

func checkDefined[T any](noun string, names []string, table map[string]T) error {
	for _, name := range names {
		if _, isDefined := table[name]; !isDefined {
			return fmt.Errorf("undefined %s %q", noun, name)
		}
	}
	return nil
}
