# Calls libvirt, always with a deadline, and installs its hook. Licence: Apache-2.0.
use strict;

our ($ROOT, $LIBRARY);
my $QUERY_MS = 5_000;
my $POLL_MS = 50;

# Returns the output, or undef with the reason in $@.
sub virsh {
    return cancellable_virsh(undef, @_);
}

sub cancellable_virsh {
    my ($is_cancelled, $limit_ms, @words) = @_;
    local $ENV{LC_ALL} = 'C';
    my @command = ('virsh', '--quiet', '--connect', parameter('hypervisor'), @words);
    my ($code, $text) = $is_cancelled ? run_tethered($limit_ms, $is_cancelled, @command)
        : run_program($limit_ms, @command);
    return $text =~ s/^\s+|\s+\z//gr if defined $code && $code == 0;
    my $seconds = sprintf '%.0f', $limit_ms / 1000;
    $@ = defined $code ? error_line($text)
        : "libvirt has not answered `virsh $words[0]` within $seconds s";
    return undef;
}

# The program is killed if the agent dies. An orphaned virsh would complete its migration, and
# nobody would resume the guest.
sub run_tethered {
    my ($limit_ms, $is_cancelled, @command) = @_;
    pipe(my $tether, my $held_by_agent) or die "no pipe: $!\n";
    my $run = sub {
        close $held_by_agent;
        return become(@command) if fork() // return 127;
        sysread $tether, my $nothing, 1;
        kill 'KILL', -getpgrp();
    };
    return in_child($limit_ms, $run, $is_cancelled);
}

sub error_line {
    return join ': ', map { s/^error: //r } grep { /\S/ } split /[\r\n]/, $_[0];
}

sub query_ms {
    return least($QUERY_MS, left_ms() / 2);
}

# virsh would take a numeric name for the number of another guest.
sub domain_option {
    my ($guest) = @_;
    return '--domain', dashed_uuid($guest->{uuid}) // $guest->{name};
}

# Returns a state such as "paused (I/O error)", or undef with the reason in $@.
sub guest_state {
    my ($guest) = @_;
    my $state = virsh(query_ms(), 'domstate', '--reason', domain_option($guest));
    return $state
        // ($@ =~ /failed to get domain '[^\n]*'\z|Domain not found/ ? 'shut off' : undef);
}

# libvirt needs a moment to notice that QEMU has exited. Returns whether it has, or undef with the
# reason in $@.
sub await_shut_off {
    my ($guest) = @_;
    my $until_ms = uptime_ms() + query_ms();
    until ((guest_state($guest) // return undef) =~ /^shut off/) {
        return 0 if uptime_ms() > $until_ms;
        pause_ms($POLL_MS);
    }
    return 1;
}

# Installs a script, not a link, because AppArmor lets libvirt run only the files in this directory.
# It has the path by which the agent was called, which outlasts an upgrade.
sub install_hook {
    my $file = "$ROOT/etc/libvirt/hooks/qemu.d/quorate";
    return if !-d "$ROOT/etc/libvirt";
    my $hook = $0 =~ s{[^/]+/[^/]+\z}{helpers/libvirt-hook}r;
    $hook = "$LIBRARY/../helpers/libvirt-hook" if $hook !~ m{^/} || !-e $hook;
    $hook =~ s/'/'\\''/g;
    my $script = <<"END";
#!/bin/sh
# Written by Quorate's agent VirtualDomain. A failure in `reconnect` would kill the guest.
case \$2 in prepare | start | started | migrate | restore | stopped) ;; *) exit 0 ;; esac
[ ! -e '$hook' ] || exec $^X '$hook' "\$@"
END
    return if -x $file && (slurp($file) // '') eq $script;
    mkdir "$ROOT/etc/libvirt/hooks", 0755;
    store($file, $script, 1) && chmod(0755, $file) or return log_line("$file: $!");
    # libvirt looks for hooks only when it starts or reloads
    my @reload = qw(systemctl --no-block --no-ask-password reload);
    run_program(query_ms(), @reload, $_) for $ROOT eq '' ? qw(libvirtd virtqemud) : ();
}

1;
