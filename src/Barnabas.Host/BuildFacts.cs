namespace Barnabas.Host;

/// <summary>The version of this binary.</summary>
public static class BuildFacts
{
    /// <summary>The number alone: <c>1.2.3</c>.</summary>
    public static string Version { get; } =
        typeof(BuildFacts).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";

    /// <summary>
    /// The number and the commit, <c>1.2.3+4cd45203</c>, in what <c>./build</c> and <c>./package</c> produce. In other
    /// builds it is the number alone.
    /// </summary>
    public static string FullVersion { get; } = AppContext.GetData("Barnabas.FullVersion") as string ?? Version;

    /// <summary>The release of Apache Kafka whose protocol, formats and configuration this version follows.</summary>
    public const string KafkaVersion = "4.4.0";
}
