using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Barnabas.ZooKeeper;

/// <summary>What is needed to resume a session.</summary>
/// <param name="Password">In hexadecimal.</param>
public sealed record ZooKeeperSessionKey(long Id, string Password)
{
    private const int PasswordDigits = 32;

    /// <summary>Reads the result of <see cref="Format"/>.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out ZooKeeperSessionKey? key)
    {
        key = text?.Trim().Split(':') is [string id, { Length: PasswordDigits } password]
            && long.TryParse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out long number)
            && number != 0
            && password.All(char.IsAsciiHexDigit)
            ? new ZooKeeperSessionKey(number, password)
            : null;
        return key is not null;
    }

    /// <summary>Includes the password.</summary>
    public string Format() => $"{Id:x}:{Password}";

    /// <summary>The id, as in ZooKeeper's log.</summary>
    public override string ToString() => $"0x{Id:x}";
}
