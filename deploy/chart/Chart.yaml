apiVersion: v2
name: rekindle
description: Durable disaster recovery for Kubernetes on AWS. Install it outside the clusters that it recovers.
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.28.0-0"
