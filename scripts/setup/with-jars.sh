#!/bin/sh
# Runs a command with the jars of a system, which Maven fetches the first time.
#   sh scripts/setup/with-jars.sh kafka|cassandra COMMAND…
set -eu
system=${1:?usage: sh scripts/setup/with-jars.sh kafka|cassandra COMMAND…}; shift
# Not below the checkout: root runs servers as another user, who may be unable to read that.
setting=$(sh "$(dirname "$0")/$system-home.sh" "/var/tmp/faultlab-$system")
eval "$setting"
exec "$@"
