apiVersion: v2
name: holdfast
description: A distributed lock service with fencing tokens
home: https://github.com/holdfast/holdfast
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.27.0-0"
