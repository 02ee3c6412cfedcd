apiVersion: v2
name: steno
description: A distributed SQL database that speaks PostgreSQL
type: application
# Both are the version in CMakeLists.txt; tests/deploy compares them.
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.27.0-0"
