namespace Barnabas.Client.SchemaRegistry.Tests;

/// <summary>Which message types the text of a <c>.proto</c> file has, and where.</summary>
public sealed class MessagePositionsTests
{
    [Fact]
    public void Only_message_types_count()
    {
        Dictionary<string, string> positions = MessagePositions.Of("""
            // message Comment {}
            syntax = "proto3";
            package shop.v1;
            import "other.proto";
            option (note) = { text: "message Text { \" }" };
            enum Kind { NONE = 0; }
            /* message Comment { */
            message First {
              enum Colour { RED = 0; }
              string message = 1 [deprecated = true, (note) = { text: '}' }];
              map<string, Second.Inner> lines = 2;
              oneof choice { int32 one = 3; }
              message Inner { message Innermost { } }
              message Other {}
            }
            service Shop { rpc Buy (First) returns (Second) { option idempotency_level = IDEMPOTENT; } }
            message Second{message Inner{}}
            """);
        Assert.Equal(
            [
                ("shop.v1.First", "0"), ("shop.v1.First.Inner", "0.0"), ("shop.v1.First.Inner.Innermost", "0.0.0"),
                ("shop.v1.First.Other", "0.1"), ("shop.v1.Second", "1"), ("shop.v1.Second.Inner", "1.0"),
            ],
            positions.Select(static pair => (pair.Key, pair.Value)).Order());
    }

    [Theory]
    [InlineData("message;")]
    [InlineData("} } message A {")]
    [InlineData("message A { \"")]
    [InlineData("/* message A {")]
    public void Text_that_ends_early_is_an_error(string text) =>
        Assert.Contains("cannot be read", Assert.Throws<FormatException>(() => MessagePositions.Of(text)).Message);
}
