# Decides how much of its disk a PVFS2 server must leave free. Licence: Apache-2.0.
#
# The space and the inodes of each storage directory are a "supply": { what, free, reserve, floor,
# per_ms }. `per_ms` is the fastest use that is expected. A server is stopped at the reserve. One that
# has started with little more may use half of what it found, so that files can be deleted, but
# none runs below the floor.
use strict;

my $MIB = 1_048_576;
my ($RESERVE_SHARE, $SMALL_DISK_SHARE, $FLOOR_SHARE) = (1 / 50, 1 / 4, 1 / 8);
my ($BYTES_MIN, $BYTES_MAX, $FLOOR_BYTES_MAX) = (64 * $MIB, 4_096 * $MIB, 16 * $MIB);
my $INODES_MAX = 16_384;
my ($BYTES_PER_MS, $INODES_PER_MS) = (2 * $MIB, 10);
# ext4 reports these blocks as free, but refuses them even to root. Source: ext4(5), resv_clusters.
my ($KEPT_SHARE, $KEPT_BLOCKS_MAX) = (1 / 50, 4_096);
my $EXT_MAGIC = 'ef53'; # statfs(2)

# Returns the supplies of the directories that can be measured, for a server that runs as $user.
sub supplies_of {
    my ($limit_ms, $user, @directories) = @_;
    return if !@directories;
    my (undef, $text) = run_program($limit_ms, 'stat', '-f', '-c', '%S %b %f %a %c %d %t %n', '--', @directories);
    return map { supplies_in($user, split / /, $_, 8) } $text =~ /^((?:\w+ ){7}.+)/mg;
}

sub supplies_in {
    my ($user, $block_bytes, $blocks, $free_blocks, $user_blocks, $inodes, $free_inodes, $type, $directory) = @_;
    # Elsewhere, as on btrfs, the blocks that are free but not available are not root's either.
    my $root_blocks = $type eq $EXT_MAGIC ? $free_blocks - least($blocks * $KEPT_SHARE, $KEPT_BLOCKS_MAX) : 0;
    my $bytes = $blocks * $block_bytes;
    my $chosen_mib = $ENV{OCF_RESKEY_reserve_mb} // '';
    my $reserve = $chosen_mib ne '' ? $chosen_mib * $MIB : most(
        least($bytes * $SMALL_DISK_SHARE, $BYTES_MIN),
        least($bytes * $RESERVE_SHARE, $BYTES_MAX));
    my $inode_reserve = $chosen_mib eq '0' ? 0 : least($inodes * $RESERVE_SHARE, $INODES_MAX);
    my $space = {
        what => "space for $directory",
        free => $block_bytes * most($user_blocks, $user == 0 ? $root_blocks : 0),
        reserve => $reserve,
        floor => least($reserve * $FLOOR_SHARE, $FLOOR_BYTES_MAX),
        per_ms => $BYTES_PER_MS,
    };
    my $of_inodes = {
        what => "inodes for $directory",
        free => $free_inodes,
        reserve => $inode_reserve,
        floor => $inode_reserve * $FLOOR_SHARE,
        per_ms => $INODES_PER_MS,
    };
    # A file system that has no limit reports a total of 0.
    return ($blocks > 0 ? $space : (), $inodes > 0 ? $of_inodes : ());
}

# Returns the amount below which the server is stopped. $best is the most that was free in its life.
sub limit_of {
    my ($supply, $best) = @_;
    return most($supply->{floor}, least($supply->{reserve}, $best / 2));
}

sub most {
    my ($one, $other) = @_;
    return $one > $other ? $one : $other;
}

1;
