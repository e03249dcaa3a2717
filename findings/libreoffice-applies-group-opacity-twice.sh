#!/bin/sh
# LibreOffice 7.4.7: the `opacity` of a group in an SVG picture is applied twice.
#
# One would expect: a black square on white has the same grey, whether `opacity=".5"` stands on the square or on a group
# around it, as in Chromium, librsvg, CairoSVG and Typst.
# What happens: in the group, the square has an opacity of a quarter. `fill-opacity` on the group gives a half.
#
# Seen (the grey of the square, from 0 to 255, after a conversion to PNG):
#   opacity on the square      127
#   opacity on a group         192
#   fill-opacity on a group    127
#
# Needs Debian 12 with the libraries that libreoffice-draw depends on, python3 and the network. Run by hand; fails if any
# of this changes.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
version=4:7.4.7-1+deb12u14
for package in libreoffice-common libreoffice-core libreoffice-draw ure uno-libs-private \
    libuno-cppu3 libuno-cppuhelpergcc3-3 libuno-purpenvhelpergcc3-3 libuno-sal3 libuno-salhelpergcc3-3; do
    apt-get download -qq "$package=$version" 2>/dev/null
    dpkg-deb -x "$package"_*.deb .
done
# The package names its own folders by absolute paths.
office=$folder/usr/lib/libreoffice
sed -i "s|file:///usr/lib/libreoffice|file://$office|; s|file:///etc/libreoffice/registry|file://$office/share/.registry|" \
    "$office/program/fundamentalrc"
export LD_LIBRARY_PATH="$office/program"
python3 -m venv venv
venv/bin/pip install -q --disable-pip-version-check pillow==11.0.0
cat >squares.svg <<'END'
<svg xmlns="http://www.w3.org/2000/svg" width="300" height="100">
<rect width="300" height="100" fill="white"/>
<rect width="100" height="100" opacity=".5"/>
<g opacity=".5"><rect x="100" width="100" height="100"/></g>
<g fill-opacity=".5"><rect x="200" width="100" height="100"/></g>
</svg>
END
"$office/program/soffice" "-env:UserInstallation=file://$folder/profile" --headless --convert-to png squares.svg >/dev/null 2>&1
venv/bin/python - >seen <<'END'
from PIL import Image

picture = Image.open("squares.png").convert("L")
for index, name in enumerate(["opacity on the square", "opacity on a group", "fill-opacity on a group"]):
    print(f"{name:26}", picture.getpixel((picture.width * (2 * index + 1) // 6, picture.height // 2)))
END
cat seen
diff - seen <<'END'
opacity on the square      127
opacity on a group         192
fill-opacity on a group    127
END
