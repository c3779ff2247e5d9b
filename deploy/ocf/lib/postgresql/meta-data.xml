<?xml version="1.0"?>
<resource-agent name="postgresql" version="1.0">
  <version>1.0</version>
  <longdesc lang="en">
Runs PostgreSQL 14 or later with streaming replication, as a promotable clone with notify=true.
A synchronous standby is promoted only if it provably has every acknowledged commit.
  </longdesc>
  <shortdesc lang="en">Replicated PostgreSQL server</shortdesc>
  <parameters>
    <parameter name="bindir" unique="0">
      <longdesc lang="en">
The directory that has postgres, pg_ctl and psql.
      </longdesc>
      <shortdesc lang="en">Directory of PostgreSQL's programs</shortdesc>
      <content type="string" default="/usr/bin"/>
    </parameter>
    <parameter name="pgdata" unique="1">
      <longdesc lang="en">
The directory that pg_ctl gets with -D.
      </longdesc>
      <shortdesc lang="en">Data directory</shortdesc>
      <content type="string" default="/var/lib/pgsql/data"/>
    </parameter>
    <parameter name="datadir" unique="1">
      <longdesc lang="en">
Needed only if pgdata has just the configuration files.
      </longdesc>
      <shortdesc lang="en">Value of data_directory</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="start_opts" unique="0">
      <longdesc lang="en">
For example: -c config_file=/etc/postgresql/15/main/postgresql.conf
      </longdesc>
      <shortdesc lang="en">Options for postgres</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="system_user" unique="0">
      <longdesc lang="en">
This user must reach the server as a superuser without a password.
      </longdesc>
      <shortdesc lang="en">Owner of the server</shortdesc>
      <content type="string" default="postgres"/>
    </parameter>
    <parameter name="pghost" unique="0">
      <longdesc lang="en">
Where the agent connects to the server of its node.
      </longdesc>
      <shortdesc lang="en">Local socket directory or address</shortdesc>
      <content type="string" default="/var/run/postgresql"/>
    </parameter>
    <parameter name="pgport" unique="0">
      <longdesc lang="en">
The port of the local server.
      </longdesc>
      <shortdesc lang="en">Port</shortdesc>
      <content type="integer" default="5432"/>
    </parameter>
    <parameter name="maxlag" unique="0">
      <longdesc lang="en">
A standby that lags more gets a negative score. 0 means no limit.
      </longdesc>
      <shortdesc lang="en">Largest lag of a candidate, in bytes</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="archive_wait" unique="0">
      <longdesc lang="en">
A stop ends the archiver when it has archived no segment for this many seconds. The remaining
segments are kept beside the data directory, and archived later.
      </longdesc>
      <shortdesc lang="en">Longest wait for the archive, in seconds</shortdesc>
      <content type="integer" default="10"/>
    </parameter>
    <parameter name="archive_space" unique="0">
      <longdesc lang="en">
WAL beyond this limit is given up, which leaves a gap in the archive. 0 means a quarter of the disk.
      </longdesc>
      <shortdesc lang="en">Most unarchived WAL that is kept, in MiB</shortdesc>
      <content type="integer" default="0"/>
    </parameter>
    <parameter name="readable_attribute" unique="0">
      <longdesc lang="en">
A transient node attribute for the location rule of a read-only address. It is 2 on a current
standby and 1 on the primary. Other nodes do not have it.
      </longdesc>
      <shortdesc lang="en">Attribute of the servers that readers may use</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="rewind" unique="0">
      <longdesc lang="en">
Rewinds a former primary with pg_rewind if that provably loses no commit that a standby confirmed.
Otherwise it gets a full copy, and its data is kept.
      </longdesc>
      <shortdesc lang="en">Rewind a former primary</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="recovery_template" unique="1">
      <longdesc lang="en">
Accepted for configurations that were written for pgsqlms.
      </longdesc>
      <shortdesc lang="en">Ignored</shortdesc>
      <content type="string"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="60s"/>
    <action name="stop" timeout="60s"/>
    <action name="reload" timeout="20s"/>
    <action name="promote" timeout="30s"/>
    <action name="demote" timeout="120s"/>
    <action name="notify" timeout="60s"/>
    <action name="monitor" timeout="10s" interval="15s" role="Promoted"/>
    <action name="monitor" timeout="10s" interval="16s" role="Unpromoted"/>
    <action name="meta-data" timeout="5s"/>
    <action name="validate-all" timeout="5s"/>
  </actions>
</resource-agent>
