using System.Text;

namespace Barnabas.Security.Tests;

public sealed class ScramClientTests
{
    /// <summary>The example of RFC 7677, section 3.</summary>
    [Fact]
    public void Both_sides_compute_the_values_of_the_standard()
    {
        const string Nonce = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
        const string Challenge = $"r={Nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
        const string Proof = "dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
        ScramAlgorithm algorithm = ScramAlgorithm.Sha256;
        ScramClient client = new(algorithm, "user", "pencil", "rOprNGfwEbeRWgbNEkqO", isToken: false);
        Assert.Equal("n,,n=user,r=rOprNGfwEbeRWgbNEkqO"u8, client.Begin());
        Assert.Equal(
            $"c=biws,r={Nonce},p={Proof}", Encoding.UTF8.GetString(client.Respond(Encoding.UTF8.GetBytes(Challenge))!));
        Assert.Throws<SaslException>(() => client.Respond("v=AAAA"u8));
        Assert.Null(client.Respond("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="u8));

        byte[] stored = algorithm.StoredKey(
            algorithm.SaltPassword("pencil", Convert.FromBase64String("W22ZaJ0SNY7soEsUEjb6gQ=="), 4096));
        byte[] signed = Encoding.UTF8.GetBytes($"n=user,r=rOprNGfwEbeRWgbNEkqO,{Challenge},c=biws,r={Nonce}");
        Assert.True(algorithm.Verify(stored, signed, Convert.FromBase64String(Proof)));
        Assert.False(algorithm.Verify(stored, signed.AsSpan(1), Convert.FromBase64String(Proof)));
        Assert.False(algorithm.Verify(stored, signed, []));
    }
}
