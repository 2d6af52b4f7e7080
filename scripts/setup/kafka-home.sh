#!/bin/sh
# Builds a folder for KAFKA_HOME where Apache's download is unreachable: Maven fetches Kafka's published jars into
# libs/, as the distribution has them. The labs need nothing else of a distribution.
set -eu
if [ $# -lt 1 ] || [ $# -gt 2 ]; then
  echo 'usage: sh scripts/setup/kafka-home.sh DIR [VERSION]' >&2
  exit 2
fi
version=${2:-4.1.2}
mkdir -p "$1"
home=$(cd "$1" && pwd)

jar() {
  echo "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version></dependency>"
}

if [ ! -e "$home/libs" ]; then
  if ! command -v mvn >/dev/null; then
    echo 'no mvn on this machine: apt-get install maven, brew install maven' >&2
    exit 3
  fi
  part=$(mktemp -d "$home/new-XXXXXX")
  trap 'rm -rf "$part"' EXIT
  cat >"$part/pom.xml" <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>faultlab</groupId><artifactId>kafka-home</artifactId><version>1</version>
  <dependencies>
    $(jar org.apache.kafka kafka_2.13 "$version")
    $(jar org.apache.kafka kafka-tools "$version")
    $(jar org.apache.logging.log4j log4j-slf4j-impl 2.25.3)
  </dependencies>
</project>
POM
  mvn --batch-mode --quiet --file "$part/pom.xml" -DincludeScope=runtime -DoutputDirectory="$part/libs" \
    org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies >&2
  # Root runs servers as another user.
  chmod -R a+rX "$part/libs"
  mv "$part/libs" "$home/libs"
elif [ ! -e "$home/libs/kafka_2.13-$version.jar" ]; then
  echo "$home/libs is there, and is not Kafka $version: name another folder" >&2
  exit 2
fi
echo "export KAFKA_HOME='$home'"
