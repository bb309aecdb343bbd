namespace Barnabas.Simulation;

/// <summary>The links of a simulated world.</summary>
public sealed record SimulatedNetworkOptions
{
    public TimeSpan DelayMin { get; init; } = TimeSpan.FromMicroseconds(20);

    public TimeSpan DelayMax { get; init; } = TimeSpan.FromMilliseconds(2);

    /// <summary>At each delivery one connection in this many breaks; 0 for never.</summary>
    public int ResetOneIn { get; init; }

    /// <summary>One delivery in this many, and one send in twice as many, takes only a part of the bytes.</summary>
    public int SplitOneIn { get; init; } = 2;

    /// <summary>
    /// Minimum and maximum number of bytes in flight in one direction; chosen at random per connection.
    /// </summary>
    public int WindowBytesMin { get; init; } = 1024;

    public int WindowBytesMax { get; init; } = 256 * 1024;

    /// <summary>The timeout of connection attempts and of unacknowledged bytes.</summary>
    public TimeSpan GiveUpAfter { get; init; } = TimeSpan.FromSeconds(10);
}
