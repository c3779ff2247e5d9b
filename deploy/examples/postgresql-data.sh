# The path of these functions in earlier releases.
lib=$(dirname "$(realpath "${BASH_SOURCE[0]}")")/../ocf/lib/postgresql
. "$lib/server.sh"
. "$lib/data.sh"
. "$lib/primary.sh"
