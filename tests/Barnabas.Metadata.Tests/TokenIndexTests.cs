using System.Text;
using Barnabas.Protocol;

namespace Barnabas.Metadata.Tests;

public class TokenIndexTests
{
    [Fact]
    public void Each_token_is_hashed_once_and_found_in_its_present_state()
    {
        List<string> hashed = [];
        TokenIndex index = new(id =>
        {
            hashed.Add(id);
            return Encoding.UTF8.GetBytes(id);
        });
        var tokens = MetadataImage.Empty.DelegationTokens;
        foreach (string id in (string[])["a", "b", "a", "c"])
        {
            DelegationTokenRecord token = new() { TokenId = id };
            tokens = tokens.Remove(id).Add(id, token);
            Assert.Same(token, index.Find(tokens, Encoding.UTF8.GetBytes(id)));
            Assert.Null(index.Find(tokens, [0]));
        }

        Assert.Equal(["a", "b", "c"], hashed);
        tokens = tokens.RemoveRange(["a", "b"]);
        Assert.Null(index.Find(tokens, [.. "a"u8]));
        Assert.Null(index.Find(tokens, [0]));
        Assert.Same(tokens["c"], index.Find(tokens, [.. "c"u8]));
    }
}
