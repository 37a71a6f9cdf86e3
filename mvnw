#!/bin/sh
# Runs the Maven that .mvn/wrapper/maven-wrapper.properties names. The first run downloads it into ~/.m2/wrapper.
# MVNW_REPOURL: a mirror of Maven's central repository.
set -eu
property() { sed -n "s/^$1=//p" "$(dirname -- "$0")/.mvn/wrapper/maven-wrapper.properties"; }
url=$(property distributionUrl)
checksum=$(property distributionSha256Sum)
[ -z "${MVNW_REPOURL:-}" ] || url=${MVNW_REPOURL%/}/org/apache/maven/${url#*/org/apache/maven/}
home=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists/$checksum
if [ ! -d "$home" ]; then
  part=$home.$$
  trap 'rm -rf "$part"' EXIT
  mkdir -p "$part/maven"
  curl --fail --silent --show-error --location --output "$part/archive" "$url"
  if command -v sha256sum >/dev/null; then found=$(sha256sum <"$part/archive"); else found=$(shasum -a 256 <"$part/archive"); fi
  [ "${found%% *}" = "$checksum" ] || { echo "mvnw: $url has the SHA-256 ${found%% *}, not $checksum" >&2; exit 1; }
  tar -xzf "$part/archive" -C "$part/maven" --strip-components 1
  [ -d "$home" ] || mv "$part/maven" "$home"
  rm -r "$part"
fi
exec "$home/bin/mvn" "$@"
