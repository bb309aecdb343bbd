namespace Barnabas;

/// <summary>Members of .NET 10 that the libraries use and .NET 8 lacks. Only the net8.0 assemblies contain this.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class NewerMembers
{
    extension(Convert)
    {
        public static string ToHexStringLower(ReadOnlySpan<byte> bytes) =>
            Convert.ToHexString(bytes).ToLowerInvariant();
    }
}
