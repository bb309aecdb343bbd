using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Client;

/// <summary>
/// Checks that a file of Kerberos tickets is that of the principal that the properties name. .NET can neither choose
/// the principal nor report it, so it is read from the header of the file.
/// </summary>
/// <param name="path">The cache that the Kerberos library uses.</param>
/// <param name="principal">Without a realm, it matches in any.</param>
internal sealed class TicketCacheCheck(string path, string principal)
{
    private const short Version3 = 0x0503;
    private const short Version4 = 0x0504;
    private const int ComponentsMax = 16;

    /// <summary>Blocks. A file that cannot be read is left to the library.</summary>
    /// <exception cref="KafkaException">The tickets are those of another principal.</exception>
    public void Run()
    {
        string wanted = principal.Replace("\\", "", StringComparison.Ordinal);
        if (ReadOwner() is var (name, realm) && wanted != name && wanted != $"{name}@{realm}")
        {
            throw new KafkaException(
                ErrorCode.SaslAuthenticationFailed,
                $"Kerberos: the ticket in {path} is that of {name}@{realm}, but the principal is {principal}; "
                + "run kinit for it, or name another cache in KRB5CCNAME");
        }
    }

    private (string Name, string Realm)? ReadOwner()
    {
        KafkaReader reader;
        try
        {
            reader = new(StoreFile.Read(path).AsSpan());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }

        short version = reader.ReadInt16();
        if (version == Version4)
        {
            reader.Skip(reader.ReadUInt16());
        }

        // The type of the name.
        _ = reader.ReadInt32();
        int count = reader.ReadInt32();
        if (version is not (Version3 or Version4) || count is < 1 or > ComponentsMax)
        {
            return null;
        }

        string[] parts = new string[1 + count];
        for (int i = 0; i < parts.Length; i++)
        {
            parts[i] = Encoding.UTF8.GetString(reader.ReadRaw(reader.ReadInt32()));
        }

        return reader.Failed ? null : (string.Join('/', parts[1..]), parts[0]);
    }
}
