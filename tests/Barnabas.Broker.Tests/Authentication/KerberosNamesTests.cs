namespace Barnabas.Broker.Tests;

public sealed class KerberosNamesTests
{
    [Theory]
    [InlineData("DEFAULT", "alice@HOME", "alice")]
    [InlineData("DEFAULT", "kafka/host@HOME", "kafka")]
    [InlineData("DEFAULT", "alice@AWAY", null)]
    [InlineData("DEFAULT", "a/b/c@HOME", null)]
    [InlineData("DEFAULT", @"admin\/x@HOME", null)]
    [InlineData("RULE:[1:$1@$0](.*@AWAY)s/@.*//,DEFAULT", "bob@AWAY", "bob")]
    [InlineData("RULE:[1:$1@$0](.*@AWAY)s/@.*//,DEFAULT", "bob@AWAY.EVIL", null)]
    [InlineData("RULE:[1:$1@$0](.*@AWAY)s/@.*//,DEFAULT", "bob/host@HOME", "bob")]
    [InlineData("RULE:[2:$1.$2]", "app/host@AWAY", "app.host")]
    [InlineData("RULE:[1:$1]/L", "ALICE@AWAY", "alice")]
    [InlineData("RULE:[1:$1](a.*)s/a/x//U", "aba@AWAY", "XBA")]
    [InlineData("RULE:[1:$1](a.*)s/a/x/g", "aba@AWAY", "xbx")]
    [InlineData("RULE:[1:$1]s/(.)(.*)/$2$1/", "abc@AWAY", "bca")]
    [InlineData("RULE:[1:$1@$0],DEFAULT", "alice@HOME", null)]
    public void The_first_rule_that_applies_names_the_user(string rules, string principal, string? user) =>
        Assert.Equal(user, new KerberosNames(rules.Split(','), "HOME").ShortNameOf(principal));

    [Theory]
    [InlineData("default")]
    [InlineData("DEFAULT/L")]
    [InlineData("RULE:[1:$1")]
    [InlineData("RULE:[1:$2]")]
    [InlineData("RULE:[1:$]")]
    [InlineData("RULE:[1:$1]([)")]
    [InlineData("RULE:[1:$1]/L/U")]
    public void Invalid_rules_are_refused(string rule) =>
        Assert.Throws<FormatException>(() => new KerberosNames([rule], "HOME"));
}
