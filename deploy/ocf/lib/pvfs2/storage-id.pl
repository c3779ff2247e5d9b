# Compares the id of a PVFS2 storage space with the cluster's record. Licence: Apache-2.0.
#
#   perl storage-id.pl check META_DIRECTORY DATA_DIRECTORY     writes nothing
#   perl storage-id.pl record META_DIRECTORY DATA_DIRECTORY    gives the space an id, and records it
#
# Prints the verdict of libs/pvfs2/src/storage-records.ts. If the storage is provably wrong, it prints
# why and exits with 65. After any other failure it reports an exit reason, and may print a cause.
# A directory that is not known is an empty string.
use strict;

our $OCF_ERR_GENERIC;

BEGIN {
    my $folder = (__FILE__ =~ m{^/} ? '' : './') . __FILE__ =~ s{[^/]*\z}{}r;
    require "$folder$_" for qw(../agent.pl request.pl);
}

my $ID_FILE = 'quorate-storage-id';
my $WRONG = 65;
my ($ENOENT, $ENOTDIR) = (2, 20);

my ($task, @directories) = @ARGV;
my @ids = map { read_id($_) } @directories;
my $verdict = ask('check', @ids);
$verdict = ask('record', write_ids()) if $task eq 'record' && $verdict ne 'known';
print "$verdict\n";

# Returns the id in a directory, or '' if there is none.
sub read_id {
    my ($directory) = @_;
    return '' if $directory eq '';
    my ($code, $text) = in_child(left_ms(), sub {
        open(my $file, '<', "$directory/$ID_FILE")
            or return $! == $ENOENT || $! == $ENOTDIR ? 0 : $! + 0;
        sysread($file, my $line, 64) // return $! + 0;
        print $line;
        return 0;
    });
    finish($OCF_ERR_GENERIC, "the disk with $directory does not answer", 'disk') if !defined $code;
    $! = $code;
    finish($OCF_ERR_GENERIC, "$directory/$ID_FILE cannot be read: $!", 'disk') if $code != 0;
    return $text =~ /^([0-9a-f-]{36})$/ ? $1 : '';
}

# Returns the ids once they are durable. A full disk must not stop the server, so a failure returns
# empty ids: the cluster then remembers only that the space exists.
sub write_ids {
    return ('', '') if grep { $_ eq '' } @directories;
    # An earlier attempt to record this id may still succeed.
    my $id = $ids[0] || content('/proc/sys/kernel/random/uuid') =~ s/\n//r;
    my @files = map { "$_/$ID_FILE" } @directories;
    my ($code, $text) = in_child(left_ms() / 2, sub {
        for my $path (@files) {
            next if content($path) eq "$id\n";
            my $file;
            open($file, '>', $path) && print({$file} "$id\n") && close($file) or die "$path: $!\n";
        }
        return become('sync', '--', @files, @directories);
    });
    return ($id, $id) if ($code // 1) == 0;
    log_line('the storage space has no id yet: ' . ($text || 'its disk does not answer'));
    return ('', '');
}

sub ask {
    my ($verb, @found) = @_;
    my ($kind, $value, $text) = request($verb, @found);
    finish($OCF_ERR_GENERIC, "cannot $verb the storage: the policy-engine does not answer")
        if !defined $value;
    return $value if $kind eq 'ok';
    finish($OCF_ERR_GENERIC, "cannot $verb the storage: set its paths in fsconfig, not in an Include",
        'refusal') if $value == $WRONG && grep { $_ eq '' } @directories;
    finish($OCF_ERR_GENERIC, "cannot $verb the storage: $text") if $value != $WRONG;
    print "$text\n";
    exit $WRONG;
}
