#!/bin/bash
# An alert agent that records its calls.
. /usr/local/lib/twin/record.sh

umask 0
variables=()
collect CRM_alert_
collect TWIN_
begin_call alert "$CRM_alert_recipient" "$CRM_alert_kind" "${variables[@]}"
obey "$CRM_alert_recipient" "$CRM_alert_kind"
end_call 0
