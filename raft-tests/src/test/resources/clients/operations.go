// Makes the calls of operations.json through the package that OpenAPI Generator has generated, and prints their statuses.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"reflect"
	"regexp"
	"strings"

	raftlite "example.com/raft/lite"
)

type step struct {
	At, Call, Path, File string
	Query                map[string]json.RawMessage
	Body                 json.RawMessage
	Status               int
}

var variable = regexp.MustCompile(`"\$(\w+)\.(\w+)"`)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func parse[T any](text []byte) (value T) {
	must(0, json.Unmarshal(text, &value))
	return value
}

func method(of reflect.Value, name string) reflect.Value {
	return of.MethodByName(strings.ToUpper(name[:1]) + name[1:])
}

// set calls a method of a request with the JSON as its argument.
func set(setter reflect.Value, text json.RawMessage) reflect.Value {
	argument := reflect.New(setter.Type().In(0))
	must(0, json.Unmarshal(text, argument.Interface()))
	return setter.Call([]reflect.Value{argument.Elem()})[0]
}

// bodySetter returns the method of a request that has the name of the body's type, or else Body.
func bodySetter(request reflect.Value) reflect.Value {
	for i := range request.NumMethod() {
		if kind := request.Method(i).Type(); kind.NumIn() == 1 && kind.In(0).Kind() == reflect.Struct {
			return request.Method(i)
		}
	}
	return method(request, "body")
}

func prepare(url string, step step) (request reflect.Value) {
	config := raftlite.NewConfiguration()
	config.Servers[0].URL = url
	arguments := []reflect.Value{reflect.ValueOf(context.Background())}
	if step.Path != "" {
		arguments = append(arguments, reflect.ValueOf(step.Path))
	}
	client := raftlite.NewAPIClient(config)
	for _, api := range []any{client.StoreAPI, client.CommandsAPI, client.ClusterAPI, client.NodeAPI, client.GroupsAPI} {
		if call := method(reflect.ValueOf(api), step.Call); call.IsValid() {
			request = call.Call(arguments)[0]
		}
	}
	for name, value := range step.Query {
		request = set(method(request, name), value)
	}
	if step.Body != nil {
		request = set(bodySetter(request), step.Body)
	}
	if step.File != "" {
		request = bodySetter(request).Call([]reflect.Value{reflect.ValueOf(must(os.Open(step.File)))})[0]
	}
	return request
}

func main() {
	urls := must(os.ReadFile("urls.json"))
	results := map[string][]byte{"urls": urls}
	for _, text := range parse[[]json.RawMessage](must(os.ReadFile("operations.json"))) {
		// Each "$call.field" stands for that field of the last response to the call.
		step := parse[step](variable.ReplaceAllFunc(text, func(name []byte) []byte {
			parts := variable.FindStringSubmatch(string(name))
			return parse[map[string]json.RawMessage](results[parts[1]])[parts[2]]
		}))
		if step.At == "" {
			step.At = "store"
		}

		returned := method(prepare(parse[map[string]string](urls)[step.At], step), "execute").Call(nil)

		refusal, _ := returned[2].Interface().(*raftlite.GenericOpenAPIError)
		if isExpected := step.Status != 0 && refusal != nil && refusal.Model() != nil; !returned[2].IsNil() && !isExpected {
			log.Fatal(step.Call, ": ", returned[2])
		}
		fmt.Println(step.Call, returned[1].Interface().(*http.Response).StatusCode)
		results[step.Call] = must(json.Marshal(returned[0].Interface()))
	}
}
