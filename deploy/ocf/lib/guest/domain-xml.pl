# Reads the few facts that the agent needs from libvirt's domain XML. Pure. Licence: Apache-2.0.
# perl-base has no XML parser. libvirt checks the rest when it starts the guest.
use strict;

our $MARK_URI = 'urn:quorate:migration';
my %ENTITY = (amp => '&', lt => '<', gt => '>', quot => '"', apos => "'");
my $ATTRIBUTE = qr/([\w:.-]+)\s*=\s*(?:"([^"<]*)"|'([^'<]*)')/;

# Returns the root as { name, attributes, children, text }. Dies if the text is not well-formed.
sub parse_xml {
    my ($xml) = @_;
    my @open = (my $document = { name => '', children => [], text => '' });
    my $fail = sub { die 'line ' . (1 + substr($xml, 0, pos($xml) // 0) =~ tr/\n//) . ": $_[0]\n" };
    until ($xml =~ /\G\z/gc) {
        next if $xml =~ /\G(?:<!--.*?-->|<\?.*?\?>)/gcs;
        if ($xml =~ /\G<!\[CDATA\[(.*?)\]\]>/gcs) { $open[-1]{text} .= $1 }
        elsif ($xml =~ /\G([^<]+)/gc) { $open[-1]{text} .= unescape("$1") }
        elsif ($xml =~ m{\G</([\w:.-]+)\s*>}gc) {
            $fail->("</$1> closes no element of that name") if $1 ne $open[-1]{name};
            pop @open;
        }
        elsif ($xml =~ /\G<([\w:.-]+)/gc) {
            my $element = { name => "$1", attributes => {}, children => [], text => '' };
            while ($xml =~ /\G\s+$ATTRIBUTE/gc) {
                my ($name, $value) = ($1, $2 // $3);
                $element->{attributes}{$name} = unescape($value);
            }
            $xml =~ m{\G\s*(/?)>}gc or $fail->("the tag <$element->{name}> is malformed");
            push @{ $open[-1]{children} }, $element;
            push @open, $element if $1 eq '';
        }
        else { $fail->('expected a tag') }
    }
    $fail->("<$open[-1]{name}> is not closed") if @open > 1;
    return $document->{children}[0] // die "it has no element\n";
}

sub unescape {
    my ($text) = @_;
    return $text =~ s{&(?:#x([\da-f]+)|#(\d+)|(\w+));}{
        my $character = defined $3 ? $ENTITY{$3} // "&$3;" : chr($2 // hex $1);
        utf8::encode($character);
        $character;
    }geir;
}

# Returns the elements at a path such as `devices/disk`.
sub elements_at {
    my ($element, $path) = @_;
    my @found = ($element);
    for my $name (split m{/}, $path) {
        @found = grep { $_->{name} eq $name } map { @{ $_->{children} } } @found;
    }
    return @found;
}

sub text_at {
    my ($first) = elements_at(@_);
    return $first ? $first->{text} =~ s/^\s+|\s+\z//gr : '';
}

# Accepts a definition, and the status file that libvirt keeps for a running guest.
sub parse_domain {
    my ($xml) = @_;
    my $root = parse_xml($xml);
    my ($domain) = $root->{name} eq 'domstatus' ? elements_at($root, 'domain') : $root;
    die "expected <domain>, found <$root->{name}>\n" if !$domain || $domain->{name} ne 'domain';
    my $name = text_at($domain, 'name');
    die "<domain> has no <name>\n" if $name !~ /^[^\n]+\z/;
    my ($mark) = grep { grep { $_ eq $MARK_URI } values %{ $_->{attributes} } }
        map { @{ $_->{children} } } elements_at($domain, 'metadata');
    return {
        name => $name,
        xml => $xml,
        uuid => plain_uuid(text_at($domain, 'uuid')),
        mark => $mark && $mark->{attributes},
        status => $root->{name} eq 'domstatus' ? $root->{attributes} : {},
        element => $domain,
    };
}

sub plain_uuid {
    return lc $_[0] =~ tr/0-9a-fA-F//cdr;
}

# Returns undef if the guest has no UUID.
sub dashed_uuid {
    my @parts = $_[0] =~ /^(.{8})(.{4})(.{4})(.{4})(.{12})\z/;
    return @parts ? join('-', @parts) : undef;
}

# Returns a name for each image or device to which the guest's writes go, and where they last.
sub written_disks {
    my ($domain) = @_;
    my @disks = grep { ($_->{attributes}{device} // '') ne 'cdrom' }
        grep { !grep { $_->{name} =~ /^(?:readonly|transient)\z/ } @{ $_->{children} } }
        elements_at($domain, 'devices/disk');
    return grep { $_ ne '' } map { source_name($_->{attributes}) }
        map { elements_at($_, 'source') } @disks;
}

sub source_name {
    my ($source) = @_;
    return "$source->{pool}:" . ($source->{volume} // '') if defined $source->{pool};
    # libvirt adds the default LUN to the name of an iSCSI target
    my $name = $source->{name} // '';
    return "iscsi:$name/0" if ($source->{protocol} // '') eq 'iscsi' && $name !~ m{/};
    return "$source->{protocol}:$name" if defined $source->{protocol};
    return $source->{file} // $source->{dev} // $source->{dir} // '';
}

# Returns the path of a UEFI guest's variables, or '' if the definition names none.
sub nvram_file {
    my ($domain) = @_;
    my ($file) = map { $_->{attributes}{file} // () } elements_at($domain, 'os/nvram/source');
    return $file // text_at($domain, 'os/nvram');
}

# Returns [what, path] for each file that the host needs to run the guest.
sub needed_files {
    my ($domain) = @_;
    my @disks = grep { ($_->{startupPolicy} // '') ne 'optional' }
        map { $_->{attributes} } elements_at($domain, 'devices/disk/source');
    my @bridges = map { $_->{attributes}{bridge} // () }
        map { elements_at($_, 'source') }
        grep { ($_->{attributes}{type} // '') eq 'bridge' }
        elements_at($domain, 'devices/interface');
    return (
        (map { ["the disk $_", $_] } map { $_->{file} // $_->{dev} // () } @disks),
        (map { ["the bridge $_", "/sys/class/net/$_"] } @bridges),
        (map { ["the program $_", $_] } grep { $_ ne '' } text_at($domain, 'devices/emulator')),
        (($domain->{attributes}{type} // '') eq 'kvm' ? ['/dev/kvm', '/dev/kvm'] : ()),
    );
}

1;
