using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>The next image for the subscribers, and what waits for it.</summary>
/// <param name="Image">Null if there is no new image.</param>
/// <param name="Delta">
/// The difference to the image before; null if images were left out, so that it has to be computed.
/// </param>
/// <param name="WhenApplied">Called afterwards; null if nothing waits.</param>
internal readonly record struct Publication(MetadataImage? Image, MetadataDelta? Delta, Action? WhenApplied = null)
{
    /// <summary>One publication in place of this and the next one.</summary>
    public Publication With(Publication next)
    {
        Action? whenApplied = WhenApplied + next.WhenApplied;
        if (next.Image is null)
        {
            return new(Image, Delta, whenApplied);
        }

        bool skipsImage = Image is not null;
        return new(next.Image, skipsImage ? null : next.Delta, whenApplied);
    }
}
