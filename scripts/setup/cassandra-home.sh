#!/bin/sh
# Builds a folder for CASSANDRA_HOME where Apache's download is unreachable: Maven fetches Cassandra's published jars
# into lib/, as the distribution has them. The labs need nothing else of a distribution.
set -eu
version=5.0.9
case $#:${1:-} in
  1:[!-]*) ;;
  *) echo 'usage: sh scripts/setup/cassandra-home.sh DIR' >&2; exit 2 ;;
esac
# Root runs servers as another user, who has to read all this.
umask 022
mkdir -p "$1"
cd "$1"
server=lib/apache-cassandra-$version.jar

if [ ! -e "$server" ]; then
  [ ! -e lib ] || { echo "$PWD/lib is there, and is not Cassandra $version: name another folder" >&2; exit 2; }
  command -v mvn >/dev/null || { echo 'no mvn on this machine: apt-get install maven, brew install maven' >&2; exit 3; }
  work=$(mktemp -d "$PWD/new-XXXXXX")
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT TERM
  cat >"$work/pom.xml" <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>faultlab</groupId><artifactId>cassandra-home</artifactId><version>1</version>
  <dependencies><dependency>
    <groupId>org.apache.cassandra</groupId><artifactId>cassandra-all</artifactId><version>$version</version>
  </dependency></dependencies>
</project>
POM
  mvn -B -q -f "$work/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies \
    -DincludeScope=runtime -DoutputDirectory="$work/lib" >&2
  mv "$work/lib/cassandra-all-$version.jar" "$work/$server"
  mv "$work/lib" lib
fi
echo "export CASSANDRA_HOME='$PWD'"
