# Reads a libpq connection string or URI, and prints each KEY=VALUE with a NUL after it.
# Its errors never quote the input, which may contain a password.
use strict;
use warnings;

my $text = do { local $/; <STDIN> } =~ s/\n\z//r;
my @pairs = $text =~ s{^postgres(?:ql)?://}{} ? uri_pairs($text) : keyword_pairs($text);
print "$_->[0]=$_->[1]\0" for @pairs;

sub keyword_pairs {
    my ($rest) = @_;
    my @found;
    while ($rest =~ /\S/) {
        $rest =~ s/^\s*(\w+)\s*=\s*+(?:'((?:\\.|[^\\'])*)'|(?!')((?:\\.?|[^\\\s])*))//s
            or die "primary_conninfo: expected KEY=VALUE or KEY='VALUE'\n";
        my ($key, $value) = ($1, $2 // $3);
        push @found, [$key, $value =~ s/\\(.?)/$1/gsr];
    }
    return @found;
}

sub uri_pairs {
    my ($user, $password, $servers, $database, $query) =
        $_[0] =~ m{^(?:([^:@/]*)(?::([^@/]*))?@)?([^/?]*)(?:/([^?]*))?(?:\?(.*))?\z}s;
    my (@hosts, @ports);
    for (split /,/, $servers, -1) {
        /^(?:\[([^\]]+)\]|([^:]*))(?::(\d*))?\z/ or die "primary_conninfo: expected HOST:PORT\n";
        push @hosts, $1 // $2;
        push @ports, $3 // '';
    }
    my @found = grep { length $_->[1] } [user => $user], [password => $password],
        [host => join ',', @hosts], [port => join ',', @ports], [dbname => $database];
    for (split /&/, $query // '') {
        /^([^=]+)=([^=]*)\z/ or die "primary_conninfo: expected KEY=VALUE after ? and &\n";
        push @found, $_ eq 'ssl=true' ? [sslmode => 'require'] : [$1, $2];
    }
    return map { [map { s/%([[:xdigit:]]{2})/chr hex $1/ger } @$_] } @found;
}
