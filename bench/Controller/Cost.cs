namespace Barnabas.ControllerBench;

/// <param name="ControllerMs">The CPU time to decide and to encode the records.</param>
/// <param name="NodeMs">The CPU time of one broker or controller to decode them and to build the next image.</param>
/// <param name="Bytes">The encoded records, without the framing of the log.</param>
internal sealed record Cost(string Event, double ControllerMs, double NodeMs, double Records, double Bytes);
