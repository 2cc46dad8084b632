# For ./demo and the examples' run scripts, which source it: sets root and java, and builds. Not to be run by itself.
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
command -v "$java" > /dev/null || { echo "run: no '$java' found; install Java 17 or newer, or set JAVA_HOME" >&2; exit 1; }

package() { # modules: builds them, and prints a line for each. Maven's own output is shown only if it fails
    local log="$root/target/examples-build.log" module='Building (.*) [^ ]+ +\[[0-9]+/([0-9]+)\]' line count=0
    mkdir -p "$root/target"
    echo "Building. The first time, this takes a minute or two."
    if ! (
        set -o pipefail
        mvn -B -f "$root/pom.xml" -pl "$1" -am -Dmaven.test.skip=true package 2>&1 | tee "$log" |
            while IFS= read -r line; do
                if [[ $line =~ $module ]]; then
                    count=$((count + 1)) # Maven's own numbers are out of order in a parallel build
                    printf '%3d s  %d of %d: %s\n' "$SECONDS" "$count" "${BASH_REMATCH[2]}" "${BASH_REMATCH[1]}"
                fi
            done
    ); then
        sed -e $'s/\033\\[[0-9;]*m//g' -e '/^\[INFO\]/d' "$log" | tail -n 40
        echo "The build has failed. Its whole output is in $log"
        return 1
    fi
} >&2

build_if_stale() { # example jar: builds the jar if it is missing, or something that it is made of is newer
    # Spring Boot gives its jar a fixed modification time, so the time of the last status change says when it was built.
    if [ -f "$2" ] && [ -z "$(find "$root/pom.xml" "$root/examples/pom.xml" "$root"/examples/{harness,"$1"}/{pom.xml,src/main} "$root"/ha-{core,election,netty,spring,spring/starter}/{pom.xml,src/main} "$root"/ha-replication/*/{pom.xml,src/main} -newermc "$2" -type f -print -quit)" ]; then
        return
    fi
    command -v mvn > /dev/null || { echo "run: no 'mvn' found, and the example has to be built first; install Maven 3.8 or newer" >&2; exit 1; }
    package "examples/$1"
    touch "$2"
}

# Only the build gets the shell's options, such as a proxy. A collector or heap size would conflict with an example's.
build() { # example jar
    build_if_stale "$@"
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
}
