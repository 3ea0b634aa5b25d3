#!/bin/sh
# Stands in for /etc/temporal/entrypoint.sh of temporalio/server: the server's own config/docker.yaml reads the environment.
set -eu
TEMPORAL_BROADCAST_ADDRESS=$(getent hosts "$(hostname)" | cut -d ' ' -f 1)
export TEMPORAL_BROADCAST_ADDRESS
exec temporal-server --root /etc/temporal --env docker --allow-no-auth start
