apiVersion: v2
name: kvasir
description: A replicated key-value and document store with DynamoDB's data model
type: application
version: 0.7.0
appVersion: 0.7.0
# Required for autoscaling/v2; the chart uses no newer API.
kubeVersion: ">=1.23.0-0"
