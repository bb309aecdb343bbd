namespace Barnabas.Client.SchemaRegistry;

/// <summary>The URL of a registry, split from the credentials in it, so that no message can contain them.</summary>
internal sealed class RegistryEndpoint
{
    /// <exception cref="ArgumentException">The credentials cannot be separated from the rest of the URL.</exception>
    public RegistryEndpoint(Uri url)
    {
        ArgumentNullException.ThrowIfNull(url);
        if (!url.IsAbsoluteUri || url.Scheme is not ("http" or "https")
            || (url.PathAndQuery + url.Fragment).Contains('@', StringComparison.Ordinal))
        {
            throw new ArgumentException(
                "The URL of a schema registry must begin with http:// or https://, and characters such as / ? # @ in "
                + "its user name and password must be percent-encoded.",
                nameof(url));
        }

        Address = url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
            .TrimEnd('/');
        if (url.UserInfo.Length > 0)
        {
            string[] parts = url.UserInfo.Split(':', 2);
            Authorization = SchemaRegistryOptions.Basic(
                Uri.UnescapeDataString(parts[0]), Uri.UnescapeDataString(parts.ElementAtOrDefault(1) ?? ""));
        }
    }

    /// <summary>Without credentials and without a final slash.</summary>
    public string Address { get; }

    /// <summary>Null if the URL has no credentials.</summary>
    public Func<CancellationToken, ValueTask<string>>? Authorization { get; }

    /// <summary>Splits a list only where a URL begins, because a password may contain a comma.</summary>
    public static List<Uri> ParseUrls(string list)
    {
        ArgumentNullException.ThrowIfNull(list);
        List<string> urls = [];
        foreach (string part in list.Split(','))
        {
            if (urls is [] || part.Contains("://", StringComparison.Ordinal))
            {
                urls.Add(part);
            }
            else
            {
                urls[^1] += $",{part}";
            }
        }

        return urls.ConvertAll(static url => new Uri(url));
    }
}
