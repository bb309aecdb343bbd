using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Barnabas.Broker;

/// <summary>
/// Finds the certificates that Apache Kafka reads from PEM text. There a marker needs white space after it, and extends
/// over later markers in its line. So of several certificates in one line, only the last counts.
/// </summary>
internal sealed partial class KafkaPemScanner(string text)
{
    // Java's white space is ASCII, and it has more line ends than .NET.
    private const string Space = @"[\t-\r ]";
    private const string RestOfMarker = $@"{Space}*[^\n\r\u0085\u2028\u2029]*CERTIFICATE[^-]*-+{Space}+";
    private const string HeaderLine = $@"{Space}*[^\n\r:]*:[^\n\r]*[\n\r]+";
    private const string Body = @"(?<body>[\t-\r +/0-9=A-Za-z]*)";

    private readonly HashSet<string> _bodies =
    [
        .. Block().Matches($"{text}\n").Select(static block => string.Concat(block.Groups["body"].Value.Split())),
    ];

    public bool FindsAny => _bodies.Count > 0;

    public bool Finds(X509Certificate2 certificate) =>
        _bodies.Contains(Convert.ToBase64String(certificate.RawDataMemory.Span));

    [GeneratedRegex($"-BEGIN{RestOfMarker}(?:{HeaderLine})*{Body}-+END{RestOfMarker}", RegexOptions.NonBacktracking)]
    private static partial Regex Block();
}
