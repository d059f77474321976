// SPDX-License-Identifier: Apache-2.0

// Stands for aws-iam-authenticator or ecr-credential-provider, whichever it is called as.
package main

import (
	"encoding/json"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"syscall"
)

const protocol = "credentialprovider.kubelet.k8s.io/v1"

var registry = regexp.MustCompile(`^\d{12}\.dkr\.ecr\.[a-z0-9-]+\.amazonaws\.com`)

// token leaves the token to the static kubewright on the host.
func token(arguments []string) {
	if len(arguments) != 3 || arguments[0] != "token" || arguments[1] != "-i" {
		log.Fatal("usage: aws-iam-authenticator token -i CLUSTER")
	}
	command := []string{"/usr/local/bin/kubewright", "eks", "token", "--cluster-name", arguments[2]}
	log.Fatal(syscall.Exec(command[0], command, os.Environ()))
}

// login answers a kubelet with the password of the ECR in Tests/Internet/server.py.
func login() {
	var request struct{ APIVersion, Kind, Image string }
	if err := json.NewDecoder(os.Stdin).Decode(&request); err != nil {
		log.Fatal(err)
	}
	host := registry.FindString(request.Image)
	if request.APIVersion != protocol || request.Kind != "CredentialProviderRequest" || host == "" {
		log.Fatalf("not a request for an image in ECR: %+v", request)
	}
	err := json.NewEncoder(os.Stdout).Encode(map[string]any{
		"apiVersion": protocol, "kind": "CredentialProviderResponse", "cacheKeyType": "Registry",
		"auth": map[string]any{host: map[string]string{"username": "AWS", "password": "of-the-lab"}},
	})
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	if filepath.Base(os.Args[0]) == "aws-iam-authenticator" {
		token(os.Args[1:])
	}
	login()
}
